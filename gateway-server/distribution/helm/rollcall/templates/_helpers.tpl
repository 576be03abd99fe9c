{{/* The name of the StatefulSet and of the nodes' Service. Its length leaves space for the suffixes of other names. */}}
{{- define "rollcall.name" -}}
{{- $chart := .Values.nameOverride | default "rollcall" -}}
{{- $name := ternary .Release.Name (printf "%s-%s" .Release.Name $chart) (contains $chart .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{- define "rollcall.serviceAccountName" -}}
{{ .Values.serviceAccount.name | default (ternary (include "rollcall.name" .) "default" .Values.serviceAccount.create) }}
{{- end }}

{{- define "rollcall.serviceHost" -}}
{{ include "rollcall.name" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "rollcall.selectorLabels" -}}
app.kubernetes.io/name: rollcall
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "rollcall.labels" -}}
{{ merge (include "rollcall.chartLabels" . | fromYaml) .Values.commonLabels | toYaml }}
{{- end }}

{{- define "rollcall.chartLabels" -}}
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
