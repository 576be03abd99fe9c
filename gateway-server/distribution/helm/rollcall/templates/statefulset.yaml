{{- $name := include "rollcall.name" . -}}
{{- $onEtcd := not (empty .Values.etcd.endpoints) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rollcall.labels" . | nindent 4 }}
spec:
  replicas: {{ ternary 1 (int .Values.replicas) .Values.maintenance }}
  serviceName: {{ $name }}-headless
  # Gateways start in any order, so an unready gateway must not keep the others from being created.
  podManagementPolicy: Parallel
  {{- if and $onEtcd (not .Values.maintenance) }}
  # A gateway that its peers cannot reach becomes unready within this time, which pauses a rolling update.
  minReadySeconds: 30
  {{- end }}
  selector:
    matchLabels:
      {{- include "rollcall.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "rollcall.selectorLabels" . | fromYaml) .Values.podLabels .Values.commonLabels | toYaml | nindent 8 }}
      annotations:
        checksum/restart-settings: {{ include "rollcall.restartChecksum" . | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "rollcall.serviceAccountName" . | quote }}
      automountServiceAccountToken: {{ all .Values.enrollment.secret .Values.enrollment.localPods }}
      enableServiceLinks: false
      # A gateway exits at most 20 seconds after SIGTERM. The idle maintenance container ignores that signal.
      terminationGracePeriodSeconds: {{ ternary 1 30 .Values.maintenance }}
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
        # By default, the kubelet would give the group access to the gateway's private files at every start.
        fsGroupChangePolicy: OnRootMismatch
        {{- with .Values.podSecurityContext }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- range $key, $value := pick .Values "imagePullSecrets" "priorityClassName" "nodeSelector" "tolerations" "topologySpreadConstraints" }}
      {{- if $value }}
      {{- dict $key $value | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range $key, $weight := dict "kubernetes.io/hostname" 100 "topology.kubernetes.io/zone" 50 }}
            - weight: {{ $weight }}
              podAffinityTerm:
                topologyKey: {{ $key }}
                labelSelector:
                  matchLabels:
                    {{- include "rollcall.selectorLabels" $ | nindent 20 }}
            {{- end }}
        {{- end }}
      containers:
        - name: gateway
          image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- if .Values.maintenance }}
          command: [sleep, infinity]
          {{- else }}
          args:
            - serve
            - --config=/etc/rollcall/gateway.yaml
            {{- if $onEtcd }}
            # DNS caches resolve a replaced pod's name to its old address for so long that the gateway would step down.
            - --advertise-host=$(POD_IP)
            {{- end }}
          ports:
            - {name: node, containerPort: 8090}
            {{- if .Values.enrollment.secret }}
            - {name: enroll, containerPort: 8091}
            {{- end }}
            - {name: console, containerPort: 8443}
            {{- if $onEtcd }}
            - {name: peer, containerPort: 8092}
            {{- end }}
          # A gateway that waits for etcd is live but not ready, so the startup probe must not use /readyz.
          startupProbe:
            httpGet: {scheme: HTTPS, port: console, path: /livez}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet: {scheme: HTTPS, port: console, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # With allow-stale, the gateways stay in the Services while etcd is down, and keep serving reads.
          readinessProbe:
            httpGet: {scheme: HTTPS, port: console, path: "/readyz?allow-stale"}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 3
          {{- end }}
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: JAVA_OPTS
              value: {{ .Values.javaOptions | quote }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.extraEnvFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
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
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        # The JVM unpacks native libraries into /tmp and loads them from there.
        - name: tmp
          emptyDir: {}
        # The kubelet updates all files of one volume atomically. If two sources have the same path, the later one wins.
        - name: config
          projected:
            defaultMode: 288 # 0440
            sources:
              {{- with .Values.files }}
              {{- toYaml . | nindent 14 }}
              {{- end }}
              - configMap:
                  name: {{ $name }}
              {{- if not .Values.tlsSecret }}
              {{- include "rollcall.secretFiles" (list .Values.enrollment.secret "enrollment" "master.key" "ca.pem" "ca-key.pem") | nindent 14 }}
              {{- else if .Values.enrollment.secret }}
              {{- include "rollcall.secretFiles" (list .Values.enrollment.secret "enrollment" "master.key") | nindent 14 }}
              {{- include "rollcall.secretFiles" (list .Values.tlsSecret "tls" "ca.crt" "tls.crt" "tls.key") | nindent 14 }}
              {{- else }}
              {{- include "rollcall.secretFiles" (list .Values.tlsSecret "tls" "tls.crt" "tls.key") | nindent 14 }}
              {{- end }}
              {{- with .Values.adminPasswordSecret }}
              {{- include "rollcall.secretFiles" (list . "admin" "password") | nindent 14 }}
              {{- end }}
              {{- with .Values.metricsTokenSecret }}
              {{- include "rollcall.secretFiles" (list . "metrics" "token") | nindent 14 }}
              {{- end }}
              {{- with .Values.etcd.tlsSecret }}
              {{- include "rollcall.secretFiles" (list . "etcd" "ca.crt" "tls.crt" "tls.key") | nindent 14 }}
              {{- end }}
              {{- with .Values.peerTlsSecret }}
              {{- include "rollcall.secretFiles" (list . "peer" "ca.crt" "tls.crt" "tls.key") | nindent 14 }}
              {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size | quote }}
