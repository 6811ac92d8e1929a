{{- if not .Values.keysSecret }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "keysSecret" . }}
  labels: {{- include "labels" . | nindent 4 }}
data:
  {{- with (lookup "v1" "Secret" .Release.Namespace (include "keysSecret" .)).data }}{{ toYaml . | nindent 2 }}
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
  name: {{ include "tlsSecret" . }}
  labels: {{- include "labels" . | nindent 4 }}
data:
  {{- with (lookup "v1" "Secret" .Release.Namespace (include "tlsSecret" .)).data }}{{ toYaml . | nindent 2 }}
  {{- else }}
  {{- $authority := genCA (printf "%s authority" (include "name" .)) 3650 }}
  {{- $service := printf "%s.%s.svc.%s" (include "name" .) .Release.Namespace .Values.clusterDomain }}
  {{- $names := list (printf "*.%s" (include "peers" .)) (include "peers" .) $service (include "name" .) "localhost" }}
  {{- $certificate := genSignedCert (include "name" .) nil $names 3650 $authority }}
  ca.crt: {{ $authority.Cert | b64enc }}
  tls.crt: {{ $certificate.Cert | b64enc }}
  tls.key: {{ $certificate.Key | b64enc }}
  {{- end }}
{{- end }}
