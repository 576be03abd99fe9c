# A workload whose pods enroll with their service account's token. See docs/guides/kubernetes.md.
# It expects the Rollcall namespace "alpha", and that namespace's join token for pods in the ConfigMap "rollcall".
apiVersion: v1
kind: ServiceAccount
metadata:
  name: raft
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft
spec:
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: raft}
  template:
    metadata:
      labels: {app: raft}
    spec:
      serviceAccountName: raft
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        # This sidecar enrolls the pod, and keeps renewing its credentials.
        - name: enroll
          restartPolicy: Always
          image: registry.example.org/rollcall:VERSION
          command: [rollcall, enroll, --credentials=/run/rollcall, --kubernetes-token-file=/run/pod/token, --keep]
          env:
            - name: ROLLCALL_JOIN_TOKEN
              valueFrom:
                configMapKeyRef: {name: rollcall, key: join-token}
          # The other containers start only after the first credentials have been written.
          startupProbe:
            exec:
              command: [sh, -c, test -e /run/rollcall/token.jwt]
            periodSeconds: 1
            failureThreshold: 300
          resources:
            requests: {cpu: 10m}
            limits: {memory: 192Mi}
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: credentials, mountPath: /run/rollcall}
            - {name: pod-token, mountPath: /run/pod, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      containers:
        # Replace this container with your program, which only has to read the credentials directory.
        - name: node
          image: registry.example.org/rollcall:VERSION
          command: [rollcall, register, --credentials=/run/rollcall, "--address=:5000"]
          resources:
            requests: {cpu: 10m}
            limits: {memory: 256Mi}
          securityContext: *restricted
          volumeMounts:
            - {name: credentials, mountPath: /run/rollcall, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        # The private key stays in memory. A re-created pod enrolls a new key.
        - name: credentials
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: pod-token
          projected:
            sources:
              - serviceAccountToken: {path: token, audience: rollcall/alpha, expirationSeconds: 3600}
        - name: tmp
          emptyDir: {}
