# For the nodes. They must find each other before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "name" . }}-peers
  labels: {{- include "labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "selector" . | nindent 4 }}
  ports:
    - { name: remote, port: 4053, targetPort: remote, appProtocol: tcp }
---
# For clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "name" . }}
  labels: {{- include "labels" . | nindent 4 }}
spec:
  selector: {{- include "selector" . | nindent 4 }}
  ports:
    - { name: remote, port: 4053, targetPort: remote, appProtocol: tcp }
