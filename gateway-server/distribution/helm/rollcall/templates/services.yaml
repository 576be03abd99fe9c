{{- $name := include "rollcall.name" . -}}
{{- $isSingle := le (int .Values.replicas) 1 -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- merge (include "rollcall.labels" . | fromYaml) .Values.service.labels | toYaml | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- range $key, $value := pick .Values.service "externalTrafficPolicy" "loadBalancerClass" "loadBalancerSourceRanges" }}
  {{- if $value }}
  {{- dict $key $value | toYaml | nindent 2 }}
  {{- end }}
  {{- end }}
  # If there is only one gateway, keep routing to it while it is unready. With a full disk, for example, it still serves
  # reads and heartbeats.
  publishNotReadyAddresses: {{ $isSingle }}
  selector:
    {{- include "rollcall.selectorLabels" . | nindent 4 }}
  ports:
    {{- range $port := ternary (list "node") (list "node" "enroll") (empty .Values.enrollment.secret) }}
    - name: {{ $port }}
      port: {{ get $.Values.service.ports $port | int }}
      targetPort: {{ $port }}
      {{- with get $.Values.service.nodePorts $port }}
      nodePort: {{ int . }}
      {{- end }}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-console
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rollcall.labels" . | nindent 4 }}
spec:
  publishNotReadyAddresses: {{ $isSingle }}
  selector:
    {{- include "rollcall.selectorLabels" . | nindent 4 }}
  ports:
    - {name: console, port: {{ int .Values.service.ports.console }}, targetPort: console, appProtocol: https}
---
# The headless Service gives each pod a DNS name. It includes unready pods, because Prometheus must scrape those too.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-headless
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rollcall.labels" . | nindent 4 }}
    app.kubernetes.io/component: headless
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "rollcall.selectorLabels" . | nindent 4 }}
  ports:
    - {name: node, port: 8090, targetPort: node}
    - {name: console, port: 8443, targetPort: console}
