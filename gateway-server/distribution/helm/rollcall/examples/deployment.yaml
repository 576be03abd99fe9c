# Pods without data, which enroll with the ephemeral join token in the Secret "rollcall-workers".
# The same pod template works in a Job. Replace IMAGE, and see docs/guides/kubernetes.md.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: workers
spec:
  replicas: 2
  selector:
    matchLabels: {app: workers}
  template:
    metadata:
      labels: {app: workers}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        # Replace this container with your program. The Java and Python clients read the same two variables.
        - name: worker
          image: IMAGE
          command: [rollcall, register, "--address=:5000"]
          env:
            - {name: ROLLCALL_CREDENTIALS, value: /run/rollcall}
            - name: ROLLCALL_JOIN_TOKEN
              valueFrom:
                secretKeyRef: {name: rollcall-workers, key: join-token}
          resources:
            requests: {cpu: 10m}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: credentials, mountPath: /run/rollcall}
            - {name: tmp, mountPath: /tmp}
      volumes:
        # The private key stays in memory. A restarted container keeps its node ID, and a new pod gets another.
        - name: credentials
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: tmp
          emptyDir: {}
