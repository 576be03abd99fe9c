apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "rollcall.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rollcall.labels" . | nindent 4 }}
data:
  gateway.yaml: |
    {{- include "rollcall.config" . | nindent 4 }}
