{{- $name := include "parley.name" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-web
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- /* The pods of 0.2.0's manifest lack the common label, and must serve until they go. */}}
  {{- $label := include "parley.hasReplicas" . | empty | ternary "name" "part-of" }}
  selector: { app.kubernetes.io/{{ $label }}: {{ $name }} }
  ports:
    - { name: https, port: 443, targetPort: 8400, appProtocol: https }
{{- if .Values.ingress.enabled }}
{{- $host := include "parley.publicHost" . | quote }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  annotations: {{- toYaml .Values.ingress.annotations | nindent 4 }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ $host }}]
      {{- with .Values.ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    - host: {{ $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ $name }}-web, port: { name: https } }
{{- end }}
