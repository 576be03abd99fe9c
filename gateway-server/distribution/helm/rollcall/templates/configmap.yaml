apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "rollcall.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rollcall.labels" . | nindent 4 }}
data:
  # The hook in check.yaml compares the next revision's store with this one.
  store: {{ include "rollcall.store" . | quote }}
  {{- if include "rollcall.expectsStore" . }}
  expect-store: ""
  {{- end }}
  gateway.yaml: |
    {{- include "rollcall.config" . | nindent 4 }}
