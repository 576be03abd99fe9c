{{/* The parts that a gateway's pod shares with the pod that checks its configuration. */}}

{{- define "rollcall.podSecurityContext" -}}
securityContext:
  runAsNonRoot: true
  seccompProfile:
    type: RuntimeDefault
  # By default, the kubelet would give the group access to the gateway's private files at every start.
  fsGroupChangePolicy: OnRootMismatch
  {{- with .Values.podSecurityContext }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{- define "rollcall.env" -}}
- name: POD_IP
  valueFrom:
    fieldRef:
      fieldPath: status.podIP
- name: JAVA_OPTS
  value: {{ .Values.javaOptions | quote }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* The container's image, sources of variables, privileges and mounts. */}}
{{- define "rollcall.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- with .Values.extraEnvFrom }}
envFrom:
  {{- toYaml . | nindent 2 }}
{{- end }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
volumeMounts:
  - {name: config, mountPath: /etc/rollcall, readOnly: true}
  - {name: data, mountPath: /var/lib/rollcall}
  - {name: tmp, mountPath: /tmp}
  {{- with .Values.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* All volumes except "data". Takes (root context, name of the ConfigMap with gateway.yaml). */}}
{{- define "rollcall.volumes" -}}
{{- $configMap := last . -}}
{{- with first . -}}
# The JVM unpacks native libraries into /tmp and loads them from there.
- name: tmp
  emptyDir: {}
# The kubelet updates all files of one volume atomically. If two sources have the same path, the later one wins.
- name: config
  projected:
    defaultMode: 288 # 0440
    sources:
      {{- with .Values.files }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      - configMap:
          name: {{ $configMap }}
          items:
            - {key: gateway.yaml, path: gateway.yaml}
      # The key is optional, so that adding it does not restart the pods. The check's ConfigMap never has it.
      - configMap:
          name: {{ $configMap }}
          optional: true
          items:
            - {key: expect-store, path: expect-store}
      {{- if not .Values.tlsSecret }}
      {{- include "rollcall.secretFiles" (list .Values.enrollment.secret "enrollment" "master.key" "ca.pem" "ca-key.pem") | nindent 6 }}
      {{- else if .Values.enrollment.secret }}
      {{- include "rollcall.secretFiles" (list .Values.enrollment.secret "enrollment" "master.key") | nindent 6 }}
      {{- include "rollcall.secretFiles" (list .Values.tlsSecret "tls" "ca.crt" "tls.crt" "tls.key") | nindent 6 }}
      {{- else }}
      {{- include "rollcall.secretFiles" (list .Values.tlsSecret "tls" "tls.crt" "tls.key") | nindent 6 }}
      {{- end }}
      {{- with .Values.adminPasswordSecret }}
      {{- include "rollcall.secretFiles" (list . "admin" "password") | nindent 6 }}
      {{- end }}
      {{- with .Values.metricsTokenSecret }}
      {{- include "rollcall.secretFiles" (list . "metrics" "token") | nindent 6 }}
      {{- end }}
      {{- with .Values.etcd.tlsSecret }}
      {{- include "rollcall.secretFiles" (list . "etcd" "ca.crt" "tls.crt" "tls.key") | nindent 6 }}
      {{- end }}
      {{- with .Values.peerTlsSecret }}
      {{- include "rollcall.secretFiles" (list . "peer" "ca.crt" "tls.crt" "tls.key") | nindent 6 }}
      {{- end }}
{{- with .Values.extraVolumes }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}
{{- end }}
