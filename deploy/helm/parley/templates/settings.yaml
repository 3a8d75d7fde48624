{{- /* Not the name of 0.2.0's ConfigMap: its pods need that until they are replaced. */ -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "parley.name" . }}-settings
data:
  # Any setting except `nodes`, `join` and `kubernetes`. A pod reads them when it is created.
  settings.yaml: |
    {{- include "parley.settings" . | nindent 4 }}
