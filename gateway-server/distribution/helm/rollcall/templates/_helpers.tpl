{{/* The name of the StatefulSet and of the nodes' Service. Its length leaves space for the suffixes of other names. */}}
{{- define "rollcall.name" -}}
{{- $name := ternary .Release.Name (printf "%s-rollcall" .Release.Name) (contains "rollcall" .Release.Name) -}}
{{- $name | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{- define "rollcall.serviceHost" -}}
{{ include "rollcall.name" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{/* Not empty if the gateways need a service account token. */}}
{{- define "rollcall.mountsToken" -}}
{{ if and .Values.enrollment.secret .Values.enrollment.localPods }}true{{ end }}
{{- end }}

{{- define "rollcall.selectorLabels" -}}
app.kubernetes.io/name: rollcall
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "rollcall.labels" -}}
{{ include "rollcall.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* A projected volume's source that puts the keys of a Secret into a directory. Takes (name, directory, keys...). */}}
{{- define "rollcall.secretFiles" -}}
{{- $directory := index . 1 -}}
- secret:
    name: {{ first . | quote }}
    items:
      {{- range slice . 2 }}
      - {key: {{ . }}, path: {{ $directory }}/{{ . }}}
      {{- end }}
{{- end }}
