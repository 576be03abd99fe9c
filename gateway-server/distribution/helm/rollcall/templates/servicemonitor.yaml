{{- if .Values.serviceMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "rollcall.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- merge (include "rollcall.labels" . | fromYaml) .Values.serviceMonitor.labels | toYaml | nindent 4 }}
spec:
  # This label's value is "rollcall", which is the job that the alert rules expect.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "rollcall.selectorLabels" . | nindent 6 }}
      app.kubernetes.io/component: headless
  endpoints:
    - port: console
      scheme: https
      # The metrics' label "namespace" names a tenant. Prometheus would otherwise rename it to exported_namespace.
      honorLabels: true
      authorization:
        credentials: {name: {{ .Values.metricsTokenSecret | quote }}, key: token}
      tlsConfig:
        {{- if .Values.serviceMonitor.tlsConfig }}
        {{- toYaml .Values.serviceMonitor.tlsConfig | nindent 8 }}
        {{- else if .Values.tlsSecret }}
        serverName: {{ include "rollcall.serviceHost" . }}
        ca:
          secret: {name: {{ .Values.tlsSecret | quote }}, key: ca.crt}
        {{- else }}
        # A certificate that a gateway has issued to itself always has this name, whatever public-addresses is.
        serverName: localhost
        ca:
          secret: {name: {{ .Values.enrollment.secret | quote }}, key: ca.pem}
        {{- end }}
{{- end }}
