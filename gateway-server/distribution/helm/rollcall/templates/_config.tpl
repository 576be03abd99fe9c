{{/* The settings that the chart derives from its values. Paths are relative to /etc/rollcall. */}}
{{- define "rollcall.chartSettings" -}}
host: 0.0.0.0
port: 8090
console-port: 8443
# Use a subdirectory, which the gateway creates as private. The volume's root is accessible to a group or to everyone.
data-dir: /var/lib/rollcall/{{ .Values.persistence.directory }}
{{- if .Values.tlsSecret }}
tls-certificate: tls/tls.crt
tls-key-file: tls/tls.key
{{- else }}
tls-ca-key-file: enrollment/ca-key.pem
{{- end }}
{{- if .Values.enrollment.secret }}
master-key-file: enrollment/master.key
enroll-port: 8091
tls-ca: {{ get .Values.config "tls-ca" | default (ternary "enrollment/ca.pem" "tls/ca.crt" (empty .Values.tlsSecret)) | quote }}
{{- $public := get .Values.config "public-addresses" | default (include "rollcall.serviceHost" .) | nospace }}
{{- $enroll := get .Values.config "enroll-addresses" | default (regexReplaceAll ":[0-9]+(,|$)" $public "${1}") | nospace }}
public-addresses: {{ include "rollcall.withPort" (list $public .Values.service.ports.node) | quote }}
enroll-addresses: {{ include "rollcall.withPort" (list $enroll .Values.service.ports.enroll) | quote }}
{{- end }}
{{- if .Values.adminPasswordSecret }}
console-admin-password-file: admin/password
{{- end }}
{{- if .Values.metricsTokenSecret }}
metrics-token-file: metrics/token
{{- end }}
{{- if .Values.etcd.endpoints }}
store: etcd
etcd-endpoints: {{ join "," .Values.etcd.endpoints | quote }}
{{- if .Values.etcd.tlsSecret }}
etcd-ca: {{ get .Values.config "etcd-ca" | default "etcd/ca.crt" | quote }}
etcd-certificate: etcd/tls.crt
etcd-key-file: etcd/tls.key
{{- end }}
peer-port: 8092
{{- if .Values.peerTlsSecret }}
peer-ca: {{ get .Values.config "peer-ca" | default "peer/ca.crt" | quote }}
peer-certificate: peer/tls.crt
peer-key-file: peer/tls.key
{{- end }}
{{- else }}
store: sqlite
{{- end }}
{{- end }}

{{/* Adds a Service's port to each comma-separated address that has no port. Takes (addresses, port). */}}
{{- define "rollcall.withPort" -}}
{{- $port := last . | int -}}
{{- $addresses := list -}}
{{- range first . | splitList "," | compact -}}
  {{- $addresses = append $addresses (ternary . (printf "%s:%d" . $port) (regexMatch ":[0-9]+$" .)) -}}
{{- end -}}
{{ uniq $addresses | join "," }}
{{- end }}

{{/* The gateway's configuration file. */}}
{{- define "rollcall.config" -}}
{{- $config := ternary .Values.config (omit .Values.config "namespaces") (empty .Values.etcd.endpoints) -}}
{{ merge (include "rollcall.chartSettings" . | fromYaml) $config | toYaml }}
{{- end }}

{{/* The value that selects the store, and that a restore changes. */}}
{{- define "rollcall.store" -}}
{{- if .Values.etcd.endpoints -}}
config.etcd-prefix={{ get .Values.config "etcd-prefix" | default "/rollcall/" }}
{{- else -}}
persistence.directory={{ .Values.persistence.directory }}
{{- end -}}
{{- end }}

{{/*
Not empty if a gateway on SQLite must refuse an empty data directory. A gateway cannot write to its ConfigMap, so the
release's first upgrade records that. The exception is an upgrade that repairs an installation whose pod has not become
ready, because that gateway may still have to create its store.
*/}}
{{- define "rollcall.expectsStore" -}}
{{- $name := include "rollcall.name" . -}}
{{- if .Values.persistence.expectStore -}}
true
{{- else if .Release.IsUpgrade -}}
  {{- $wasExpected := hasKey (lookup "v1" "ConfigMap" .Release.Namespace $name | dig "data" dict) "expect-store" -}}
  {{- $gateways := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
  {{- if or $wasExpected (not $gateways) (dig "status" "readyReplicas" 0 $gateways) -}}
true
  {{- end -}}
{{- end -}}
{{- end }}

{{/* A checksum of the settings that a running gateway cannot reload. */}}
{{- define "rollcall.restartChecksum" -}}
{{- $settings := .Files.Get "settings.yaml" | fromYaml -}}
{{- $needRestart := dict -}}
{{- range $key, $value := include "rollcall.config" . | fromYaml -}}
  {{- if eq (get $settings $key) "restart" -}}
    {{- $_ := set $needRestart $key $value -}}
  {{- end -}}
{{- end -}}
{{ toJson $needRestart | sha256sum }}
{{- end }}
