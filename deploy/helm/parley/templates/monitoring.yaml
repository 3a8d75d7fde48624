{{- if .Values.monitoring.enabled }}
{{- $name := include "parley.name" . -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{- toYaml .Values.monitoring.labels | nindent 4 }}
spec:
  selector:
    matchLabels: { app.kubernetes.io/part-of: {{ $name }} }
  podMetricsEndpoints:
    - port: https
      scheme: https
      interval: 15s
      tlsConfig:
        # Every node's certificate has this name, and none has its pod's address.
        serverName: localhost
        ca:
          secret: { name: {{ .Values.certificates.secret | quote }}, key: ca.crt }
      relabelings:
        # The rules take each job whose name starts with "parley" for one cluster.
        - { action: replace, targetLabel: job, replacement: parley/{{ .Release.Namespace }}/{{ $name }} }
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{- toYaml .Values.monitoring.labels | nindent 4 }}
spec:
  {{- .Files.Get "alerts.yml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
