{{- $name := include "parley.name" . -}}
{{ include "parley.peers" $name }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: {{ $name }} }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  # Pod N is node N. The leader adds and removes voters to match this number.
  replicas: {{ .Values.voters }}
  ordinals: { start: 1 }
  {{- include "parley.set" (dict "root" . "set" $name) | nindent 2 }}
