{{- if .Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "akka-consensus.name" . }}
  labels: {{- include "akka-consensus.labels" . | nindent 4 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "akka-consensus.selector" . | nindent 6 }}
  podTargetLabels: [app.kubernetes.io/instance]
  podMetricsEndpoints:
    - port: http
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "akka-consensus.name" . }}
  labels: {{- include "akka-consensus.labels" . | nindent 4 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec: {{- .Files.Get "alerts.yaml" | trim | nindent 2 }}
    - name: akka-consensus-release
      rules:
        # Unlike ConsensusIsGone, this rule knows that the group should exist, so it fires for as long as the pods are missing.
        - alert: ConsensusHasNoPods
          expr: absent(akka_consensus_leader{namespace="{{ .Release.Namespace }}", pod=~"{{ include "akka-consensus.name" . }}-[0-9]+"})
          for: 10m
          labels: { severity: critical }
          annotations:
            summary: No pod of the StatefulSet {{ include "akka-consensus.name" . }} reports metrics.
{{- end }}
