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
  # A new gateway is unready until a peer has reached it, which stops a bad rolling update. This wait also catches one
  # that fails soon afterward. Before 1.34, Kubernetes ignores it with Parallel (issue 119234).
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
      {{- include "rollcall.podSecurityContext" . | nindent 6 }}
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
          {{- include "rollcall.container" . | nindent 10 }}
          {{- if .Values.maintenance }}
          command: [sleep, infinity]
          {{- else }}
          args:
            - serve
            - --config=/etc/rollcall/gateway.yaml
            {{- if $onEtcd }}
            # Advertise the pod's IP address instead of its name. After a pod is replaced, DNS caches return the old
            # address for so long that its peers could not reach it, and the gateway would give up its namespaces.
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
            {{- include "rollcall.env" . | nindent 12 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
      volumes:
        {{- include "rollcall.volumes" (list . $name) | nindent 8 }}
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
