{{- $voters := int .Values.voters }}
{{- $replicas := int (.Values.replicas | default $voters) }}
{{- $running := dig "metadata" "annotations" "akka-consensus/voters" "0" (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "name" .)) | int }}
{{- if lt $replicas $voters }}
{{- fail (printf "replicas must be at least voters, which is %d" $voters) }}
{{- else if lt $replicas $running }}
{{- fail (printf "%d pods vote, and deleting voters can cost the quorum. First upgrade with --set voters=%d,replicas=%d --wait, then lower replicas" $running $voters $running) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "name" . }}
  labels: {{- include "labels" . | nindent 4 }}
  annotations:
    akka-consensus/voters: {{ $voters | quote }}
spec:
  replicas: {{ $replicas }}
  serviceName: {{ include "name" . }}-peers
  # No pod is ready without a quorum, so none may wait for another.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "labels" . | nindent 8 }}
      annotations:
        akka-consensus/config: {{ .Values.config | sha256sum }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # A leader hands over, and ends within 3 s.
      terminationGracePeriodSeconds: 10
      imagePullSecrets: {{- toYaml .Values.imagePullSecrets | nindent 8 }}
      nodeSelector: {{- toYaml .Values.nodeSelector | nindent 8 }}
      tolerations: {{- toYaml .Values.tolerations | nindent 8 }}
      affinity:
        {{- if .Values.affinity }}{{ toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "selector" . | nindent 20 }}
        {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: node
          image: {{ printf "%s:%s" .Values.image.repository (toString .Values.image.tag) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - node
            - --name=$(POD_NAME)
            - --voters={{ $voters }}
            - --bootstrap-nodes={{ range $i := until $voters }}{{ if $i }},{{ end }}{{ include "name" $ }}-{{ $i }}{{ end }}
            - --peers={{ include "peers" . }}:4053
            - --listen=0.0.0.0:4053
            - --advertise=$(POD_NAME).{{ include "peers" . }}
            - --http=0.0.0.0:8080
            - --data=/var/lib/akka-consensus/node
            - --config=/run/akka-consensus/config/node.conf
            {{- if or (not .Values.mayFound) (and .Release.IsUpgrade (not .Values.bootstrapOnUpgrade)) }}
            - --join
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: AKKA_CONSENSUS_GROUP_KEY
              valueFrom: { secretKeyRef: { name: {{ include "keysSecret" . }}, key: group-key } }
            - name: AKKA_CONSENSUS_OPERATOR_SECRET
              valueFrom: { secretKeyRef: { name: {{ include "keysSecret" . }}, key: operator-secret } }
            - { name: AKKA_CONSENSUS_CERTIFICATE, value: /run/akka-consensus/tls/tls.crt }
            - { name: AKKA_CONSENSUS_KEY, value: /run/akka-consensus/tls/tls.key }
            - { name: AKKA_CONSENSUS_AUTHORITY, value: /run/akka-consensus/tls/ca.crt }
            # For kubectl exec.
            - { name: AKKA_CONSENSUS_CONTACT, value: "localhost:4053" }
          ports:
            - { name: remote, containerPort: 4053 }
            - { name: http, containerPort: 8080 }
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 3
            timeoutSeconds: 3
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/akka-consensus }
            - { name: tls, mountPath: /run/akka-consensus/tls, readOnly: true }
            - { name: config, mountPath: /run/akka-consensus/config, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: tls
          secret: { secretName: {{ include "tlsSecret" . }}, defaultMode: 0440 }
        - name: config
          configMap: { name: {{ include "name" . }} }
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClassName }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "name" . }}
  labels: {{- include "labels" . | nindent 4 }}
data:
  node.conf: {{ .Values.config | quote }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "name" . }}
  labels: {{- include "labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "selector" . | nindent 6 }}
