{{- /* Uninstalling keeps the volumes, so it keeps the Secrets that their group and its clients use. */}}
{{- if not .Values.keysSecret }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "akka-consensus.keysSecret" . }}
  labels: {{- include "akka-consensus.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- with (lookup "v1" "Secret" .Release.Namespace (include "akka-consensus.keysSecret" .)).data }}{{ toYaml . | nindent 2 }}
  {{- else }}
  group-key: {{ randAlphaNum 43 | b64enc }}
  operator-secret: {{ randAlphaNum 43 | b64enc }}
  {{- end }}
{{- end }}
---
{{- if not .Values.tlsSecret }}
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ include "akka-consensus.tlsSecret" . }}
  labels: {{- include "akka-consensus.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- with (lookup "v1" "Secret" .Release.Namespace (include "akka-consensus.tlsSecret" .)).data }}{{ toYaml . | nindent 2 }}
  {{- else }}
  {{- $authority := genCA (printf "%s authority" (include "akka-consensus.name" .)) 3650 }}
  {{- $service := printf "%s.%s.svc.%s" (include "akka-consensus.name" .) .Release.Namespace .Values.clusterDomain }}
  {{- $names := list (printf "*.%s" (include "akka-consensus.peers" .)) (include "akka-consensus.peers" .) $service (include "akka-consensus.name" .) "localhost" }}
  {{- $certificate := genSignedCert (include "akka-consensus.name" .) nil $names 3650 $authority }}
  ca.crt: {{ $authority.Cert | b64enc }}
  tls.crt: {{ $certificate.Cert | b64enc }}
  tls.key: {{ $certificate.Key | b64enc }}
  {{- end }}
{{- end }}
