{{/* Short enough for the suffixes, and for the label with a StatefulSet's revision. */}}
{{- define "name" -}}
{{- .Release.Name | trunc 50 | trimSuffix "-" -}}
{{- end -}}

{{- define "selector" -}}
app.kubernetes.io/name: akka-consensus
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "labels" -}}
{{ include "selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* The name under which the headless Service publishes all pods. */}}
{{- define "peers" -}}
{{ include "name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "keysSecret" -}}
{{ .Values.keysSecret | default (printf "%s-keys" (include "name" .)) }}
{{- end -}}

{{- define "tlsSecret" -}}
{{ .Values.tlsSecret | default (printf "%s-tls" (include "name" .)) }}
{{- end -}}
