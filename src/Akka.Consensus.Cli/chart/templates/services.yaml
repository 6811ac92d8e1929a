# For the nodes. They must find each other before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "akka-consensus.name" . }}-peers
  labels: {{- include "akka-consensus.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "akka-consensus.selector" . | nindent 4 }}
  ports:
    - { name: remote, port: 4053, targetPort: remote, appProtocol: tcp }
---
# For clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "akka-consensus.name" . }}
  labels: {{- include "akka-consensus.labels" . | nindent 4 }}
spec:
  selector: {{- include "akka-consensus.selector" . | nindent 4 }}
  ports:
    - { name: remote, port: 4053, targetPort: remote, appProtocol: tcp }
