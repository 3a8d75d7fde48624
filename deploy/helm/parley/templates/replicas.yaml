{{- if include "parley.hasReplicas" . }}
{{- $set := printf "%s-replica" (include "parley.name" .) -}}
{{ include "parley.peers" $set }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $set }}
spec:
  {{- if not .Values.readReplicas.autoscaling.enabled }}
  replicas: {{ .Values.readReplicas.count }}
  {{- end }}
  ordinals: { start: 101 }
  # The voters have all that a replica has.
  persistentVolumeClaimRetentionPolicy: { whenScaled: Delete, whenDeleted: Delete }
  {{- include "parley.set" (dict "root" . "set" $set) | nindent 2 }}
{{- with .Values.readReplicas.autoscaling }}
{{- if .enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $set }}
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: StatefulSet, name: {{ $set }} }
  minReplicas: {{ .min }}
  maxReplicas: {{ .max }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: { type: Utilization, averageUtilization: {{ .cpuPercent }} }
    {{- with .sessionsPerPod }}
    - type: Pods
      pods:
        metric: { name: parley_sessions }
        target: { type: AverageValue, averageValue: {{ int . | quote }} }
    {{- end }}
  # A new replica copies the whole chat, and the people of a removed one all reconnect.
  behavior:
    scaleUp:
      stabilizationWindowSeconds: 60
      policies: [{ type: Pods, value: 2, periodSeconds: 120 }]
    scaleDown:
      stabilizationWindowSeconds: 900
      policies: [{ type: Pods, value: 1, periodSeconds: 300 }]
{{- end }}
{{- end }}
{{- end }}
