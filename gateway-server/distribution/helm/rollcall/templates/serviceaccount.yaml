{{- if .Values.serviceAccount.create -}}
# The gateways use this account only to read the cluster's token issuer and its public keys, which needs no role.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "rollcall.serviceAccountName" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rollcall.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
