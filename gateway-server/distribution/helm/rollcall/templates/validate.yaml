{{- /* Refuses values with which the gateways could not start. This template creates no object. */ -}}
{{- $errors := list -}}
{{- $config := .Values.config -}}

{{- if not (regexMatch "^[a-z][a-z0-9-]*$" .Release.Name) -}}
  {{- $errors = append $errors "The release's name must start with a letter and contain no dots, because it names a Service." -}}
{{- end -}}
{{- if not .Values.image.repository -}}
  {{- $errors = append $errors "image.repository is required. Set it to the repository to which you pushed the image." -}}
{{- end -}}
{{- if not (or .Values.enrollment.secret .Values.tlsSecret) -}}
  {{- $errors = append $errors "enrollment.secret or tlsSecret is required. Name the Secret with the files from 'rollcall-gateway init', or with your own tls.crt and tls.key." -}}
{{- end -}}
{{- if not (get $config "trust-domain") -}}
  {{- $errors = append $errors "config.trust-domain is required. Set it to the SPIFFE trust domain of the clients." -}}
{{- end -}}
{{- if and .Values.serviceMonitor.enabled (not .Values.metricsTokenSecret) -}}
  {{- $errors = append $errors "serviceMonitor.enabled requires metricsTokenSecret, from which Prometheus reads the token." -}}
{{- end -}}

{{- if .Values.etcd.endpoints -}}
  {{- if $config.namespaces -}}
    {{- $errors = append $errors "config.namespaces is not allowed with etcd.endpoints. Move the namespaces to a file, and run 'rollcall namespace apply -f FILE'." -}}
  {{- end -}}
  {{- if and .Values.tlsSecret (not .Values.peerTlsSecret) -}}
    {{- $errors = append $errors "etcd.endpoints with tlsSecret requires peerTlsSecret, with which the gateways authenticate each other." -}}
  {{- end -}}
  {{- if not (or .Values.etcd.tlsSecret (get $config "etcd-ca")) -}}
    {{- $errors = append $errors "etcd.endpoints requires etcd.tlsSecret or config.etcd-ca, because the gateways connect to etcd with TLS." -}}
  {{- end -}}
{{- else -}}
  {{- if gt (int .Values.replicas) 1 -}}
    {{- $errors = append $errors "More than one replica requires etcd.endpoints, because gateways cannot share an SQLite store." -}}
  {{- end -}}
  {{- if or .Values.etcd.tlsSecret .Values.peerTlsSecret -}}
    {{- $errors = append $errors "etcd.tlsSecret and peerTlsSecret require etcd.endpoints." -}}
  {{- end -}}
{{- end -}}
{{- range .Values.extraEnv -}}
  {{- if has .name (list "JAVA_OPTS" "POD_IP") -}}
    {{- $errors = append $errors (printf "extraEnv must not set %s, which the chart manages. For JVM options, use javaOptions." .name) -}}
  {{- end -}}
{{- end -}}
{{- if hasKey .Values.commonLabels "app.kubernetes.io/component" -}}
  {{- $errors = append $errors "commonLabels must not set app.kubernetes.io/component, which identifies the headless Service." -}}
{{- end -}}

{{- $settings := .Files.Get "settings.yaml" | fromYaml -}}
{{- $reserved := list "etcd-endpoints" "peer-port" "advertise-host" "advertise-ports" -}}
{{- $reserved = concat $reserved (list "master-key-file" "enroll-port" "tls-certificate" "tls-key-file" "tls-ca-key-file") -}}
{{- $reserved = concat $reserved (omit (include "rollcall.chartSettings" . | fromYaml) "etcd-ca" "peer-ca" "tls-ca" "public-addresses" "enroll-addresses" | keys) -}}
{{- range $key, $_ := omit $config "namespaces" -}}
  {{- if has $key $reserved -}}
    {{- $errors = append $errors (printf "config.%s is managed by the chart. Remove it, and see the chart's values.yaml." $key) -}}
  {{- else if not (hasKey $settings $key) -}}
    {{- $errors = append $errors (printf "config.%s is not a setting of the gateway. See docs/reference/settings.md." $key) -}}
  {{- end -}}
{{- end -}}

{{- if $errors -}}
  {{- fail (printf "The values are invalid:\n- %s" (join "\n- " $errors)) -}}
{{- end -}}
