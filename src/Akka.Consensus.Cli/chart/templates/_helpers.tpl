{{/* Short enough for the suffixes, and for the label with a StatefulSet's revision. */}}
{{- define "akka-consensus.release" -}}
{{- .Release.Name | trunc 50 | trimSuffix "-" -}}
{{- end -}}

{{/* Not empty if a group of this chart has the plain name of the release. A volume claim has the labels of the selector. */}}
{{- define "akka-consensus.hasReleaseName" -}}
{{- $release := include "akka-consensus.release" . -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $release -}}
{{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $release) -}}
{{- range list $set $claim -}}
{{- if eq (dig "metadata" "labels" "app.kubernetes.io/name" "" .) "akka-consensus" }}yes{{ end -}}
{{- end -}}
{{- end -}}

{{/*
A subchart leaves the release's name to its parent. But a group must never be renamed: it would get empty volumes. A tool that only
renders the chart cannot look for an existing group. Such a tool needs keysSecret, so with that value the chart does not guess.
*/}}
{{- define "akka-consensus.name" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride -}}
{{- else if or (not (contains "/charts/" .Template.BasePath)) (include "akka-consensus.hasReleaseName" .) -}}
{{- include "akka-consensus.release" . -}}
{{- else if .Values.keysSecret -}}
{{- fail "As a subchart with keysSecret, this chart needs fullnameOverride. If the group exists, use the name of its StatefulSet." -}}
{{- else -}}
{{- printf "%s-%s" (.Release.Name | trunc 35 | trimSuffix "-") (lower .Chart.Name) | trunc 50 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{/* A selector cannot be changed, so only a group with another name than its release has the third label. */}}
{{- define "akka-consensus.selector" -}}
app.kubernetes.io/name: akka-consensus
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- $name := include "akka-consensus.name" . }}
{{- if ne $name (include "akka-consensus.release" .) }}
app.kubernetes.io/component: {{ $name | quote }}
{{- end }}
{{- end -}}

{{- define "akka-consensus.labels" -}}
{{ include "akka-consensus.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* The name under which the headless Service publishes all pods. */}}
{{- define "akka-consensus.peers" -}}
{{ include "akka-consensus.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "akka-consensus.keysSecret" -}}
{{ .Values.keysSecret | default (printf "%s-keys" (include "akka-consensus.name" .)) }}
{{- end -}}

{{- define "akka-consensus.tlsSecret" -}}
{{ .Values.tlsSecret | default (printf "%s-tls" (include "akka-consensus.name" .)) }}
{{- end -}}
