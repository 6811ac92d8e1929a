{{- $voters := int .Values.voters }}
{{- $replicas := int (.Values.replicas | default $voters) }}
{{- /* `helm upgrade --reuse-values` does not add the defaults of newer values. */}}
{{- $stopTimeout := hasKey .Values "stopTimeoutSeconds" | ternary .Values.stopTimeoutSeconds 3600 | int }}
{{- $running := dig "metadata" "annotations" "akka-consensus/voters" "0" (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "akka-consensus.name" .)) | int }}
{{- if lt $replicas $voters }}
{{- fail (printf "replicas must be at least voters, which is %d" $voters) }}
{{- else if lt $replicas $running }}
{{- fail (printf "%d pods vote, and deleting voters can cost the quorum. First upgrade with --set voters=%d,replicas=%d --wait, then lower replicas" $running $voters $running) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "akka-consensus.name" . }}
  labels: {{- include "akka-consensus.labels" . | nindent 4 }}
  annotations:
    akka-consensus/voters: {{ $voters | quote }}
spec:
  replicas: {{ $replicas }}
  serviceName: {{ include "akka-consensus.name" . }}-peers
  # No pod is ready without a quorum, so none may wait for another.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "akka-consensus.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "akka-consensus.labels" . | nindent 8 }}
      annotations:
        akka-consensus/config: {{ .Values.config | sha256sum }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # After its stop timeout, a node hands over and exits within 3 s.
      terminationGracePeriodSeconds: {{ add $stopTimeout 10 }}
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
                  matchLabels: {{- include "akka-consensus.selector" . | nindent 20 }}
        {{- end }}
      topologySpreadConstraints:
        {{- if .Values.topologySpreadConstraints }}{{ toYaml .Values.topologySpreadConstraints | nindent 8 }}
        {{- else }}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "akka-consensus.selector" . | nindent 14 }}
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
            - --bootstrap-nodes={{ range $i := until $voters }}{{ if $i }},{{ end }}{{ include "akka-consensus.name" $ }}-{{ $i }}{{ end }}
            - --peers={{ include "akka-consensus.peers" . }}:4053
            - --listen=[::]:4053
            - --advertise=$(POD_NAME).{{ include "akka-consensus.peers" . }}
            - --http=[::]:8080
            - --stop-timeout={{ $stopTimeout }}s
            - --data=/var/lib/akka-consensus/node
            - --config=/run/akka-consensus/config/node.conf
            {{- if or (not .Values.mayFound) (and .Release.IsUpgrade (not .Values.bootstrapOnUpgrade)) }}
            - --join
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: AKKA_CONSENSUS_GROUP_KEY
              valueFrom: { secretKeyRef: { name: {{ include "akka-consensus.keysSecret" . }}, key: group-key } }
            - name: AKKA_CONSENSUS_ACCEPTED_GROUP_KEY
              valueFrom: { secretKeyRef: { name: {{ include "akka-consensus.keysSecret" . }}, key: accepted-group-key, optional: true } }
            - name: AKKA_CONSENSUS_OPERATOR_SECRET
              valueFrom: { secretKeyRef: { name: {{ include "akka-consensus.keysSecret" . }}, key: operator-secret } }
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
            terminationGracePeriodSeconds: 10
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
            # A process that hangs is not given the stop timeout.
            terminationGracePeriodSeconds: 10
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
          secret: { secretName: {{ include "akka-consensus.tlsSecret" . }}, defaultMode: 0440 }
        - name: config
          configMap: { name: {{ include "akka-consensus.name" . }} }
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
  name: {{ include "akka-consensus.name" . }}
  labels: {{- include "akka-consensus.labels" . | nindent 4 }}
data:
  node.conf: {{ .Values.config | quote }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "akka-consensus.name" . }}
  labels: {{- include "akka-consensus.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  # Without a quorum no pod is ready, and the default would block every drain of a host.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "akka-consensus.selector" . | nindent 6 }}
