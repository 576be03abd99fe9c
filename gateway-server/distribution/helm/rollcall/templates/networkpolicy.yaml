{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "rollcall.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rollcall.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "rollcall.selectorLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 8090
        {{- if .Values.enrollment.secret }}
        - port: 8091
        {{- end }}
      {{- with .Values.networkPolicy.nodePortFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports:
        - port: 8443
      {{- with .Values.networkPolicy.consolePortFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if .Values.etcd.endpoints }}
    - ports:
        - port: 8092
      from:
        - podSelector:
            matchLabels:
              {{- include "rollcall.selectorLabels" . | nindent 14 }}
    {{- end }}
{{- end }}
