{{- /*
A hook that refuses an upgrade or a rollback before it changes anything. A running gateway ignores an invalid
configuration file, so the mistake would otherwise appear only when its pod is replaced.

A rollback renders no templates, but runs the hook of the revision to which it returns. That hook therefore reads the
current store from the release's ConfigMap. Only an upgrade into maintenance may select another store.

If this hook fails during a rollback, Helm 4.2 leaves the revision "pending-rollback", which blocks later upgrades.
*/ -}}
{{- $name := printf "%s-check" (include "rollcall.name" .) -}}
{{- /* This pod needs its own name label. With the gateways' label, the Services would send requests to it. */ -}}
{{- $labels := merge (dict "app.kubernetes.io/name" "rollcall-check") (include "rollcall.labels" . | fromYaml) -}}
{{- $events := ternary "pre-rollback" "pre-upgrade,pre-rollback" .Values.maintenance -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $events }}
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  gateway.yaml: |
    {{- include "rollcall.config" . | nindent 4 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $events }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # A pod whose Secret or image is missing never starts. End the Job before Helm's default timeout of five minutes.
  activeDeadlineSeconds: 270
  # Helm keeps a failed Job for its log, even after the release is uninstalled.
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels:
        {{- merge (dict) $labels .Values.podLabels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      {{- /* Use the gateways' service account, which pulling the image or mounting a volume may require. If this
      revision creates that account, it does not exist yet when the hook runs, so use the default account. */}}
      {{- $account := include "rollcall.serviceAccountName" . }}
      {{- if or (not .Values.serviceAccount.create) (lookup "v1" "ServiceAccount" .Release.Namespace $account) }}
      serviceAccountName: {{ $account | quote }}
      {{- end }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- include "rollcall.podSecurityContext" . | nindent 6 }}
      {{- range $key, $value := pick .Values "imagePullSecrets" "priorityClassName" "nodeSelector" "tolerations" }}
      {{- if $value }}
      {{- dict $key $value | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      {{- with (.Values.affinity).nodeAffinity }}
      affinity:
        nodeAffinity:
          {{- toYaml . | nindent 10 }}
      {{- end }}
      containers:
        - name: check
          {{- include "rollcall.container" . | nindent 10 }}
          env:
            # The key is optional, because Argo CD also runs this hook before the first installation, when the ConfigMap
            # does not exist yet.
            - name: CURRENT_STORE
              valueFrom:
                configMapKeyRef: {name: {{ include "rollcall.name" . }}, key: store, optional: true}
            {{- include "rollcall.env" . | nindent 12 }}
          command:
            - sh
            - -euc
            - |
              if [ "${CURRENT_STORE:-$1}" != "$1" ]; then
                echo "The release uses the store $CURRENT_STORE, but this revision selects $1."
                echo "That store is empty, or a restore has replaced it. Keep the current value in values.yaml, and"
                echo "apply your other changes with 'helm upgrade'. To change the store, also set maintenance=true."
              elif shift && "$@"; then
                exit 0
              fi
              echo "Nothing was changed. If this was a rollback, Helm blocks upgrades until you roll back to the"
              echo "revision that 'helm history' lists as deployed, with --no-hooks."
              exit 1
            - check
            - {{ include "rollcall.store" . | quote }}
            - rollcall-gateway
            - check-config
            - --config=/etc/rollcall/gateway.yaml
            {{- if .Values.etcd.endpoints }}
            - --advertise-host=$(POD_IP)
            {{- end }}
          resources:
            # The check compares the quotas with the heap size, which depends on the memory limit, so it has the
            # gateways' limits. It uses little memory itself, so its requests are small.
            requests: {cpu: 10m, memory: 128Mi}
            limits:
              {{- toYaml (.Values.resources).limits | nindent 14 }}
      volumes:
        - name: data
          emptyDir: {}
        {{- include "rollcall.volumes" (list . $name) | nindent 8 }}
