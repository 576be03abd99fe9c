# An Apache Ratis cluster of three pods, which run Counter.java. See docs/guides/kubernetes.md.
# It expects the Rollcall namespace "alpha", and that namespace's join token for pods in the ConfigMap "rollcall".
# Replace IMAGE, and replace AUDIENCE with the "audience for pods" from "rollcall namespace show alpha".
apiVersion: v1
kind: ServiceAccount
metadata:
  name: raft
automountServiceAccountToken: false
---
# Gives each pod a DNS name, which stays the same when the pod is replaced.
apiVersion: v1
kind: Service
metadata:
  name: raft
spec:
  clusterIP: None
  # A pod becomes ready only after the leader has connected to it, so its name must resolve before that.
  publishNotReadyAddresses: true
  selector: {app: raft}
  ports:
    - {name: ratis, port: 9872}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raft
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: raft}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft
spec:
  replicas: 3
  serviceName: raft
  # Rollcall selects the pod that creates the cluster, so the pods can start in any order.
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
        # With the default policy, the kubelet would make the private key on the volume group-writable in each new pod.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        # This sidecar enrolls the pod, and keeps renewing its credentials.
        - name: enroll
          restartPolicy: Always
          image: IMAGE
          command: [rollcall, enroll, --credentials=/credentials, --kubernetes-token-file=/run/pod/token, --keep]
          env:
            - name: ROLLCALL_JOIN_TOKEN
              valueFrom:
                configMapKeyRef: {name: rollcall, key: join-token}
          # The other containers start only after the first credentials have been written.
          startupProbe:
            exec:
              command: [sh, -c, test -e /credentials/enrollment.json]
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 300
          resources:
            requests: {cpu: 10m}
            limits: {memory: 192Mi}
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            # The credentials are on the persistent volume, so that a replacement pod can start while the gateway is
            # down.
            - {name: data, subPath: credentials, mountPath: /credentials}
            - {name: pod-token, mountPath: /run/pod, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      containers:
        # Replace this container with your program, which only has to read the credentials directory.
        - name: counter
          image: IMAGE
          command: [java, -cp, "/app:/app/*", Counter, $(POD_NAME).raft.$(POD_NAMESPACE).svc, /data]
          env:
            - {name: ROLLCALL_CREDENTIALS, value: /credentials}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
          # Readiness must not depend on the gateway, because a gateway outage would then stop this cluster's traffic.
          readinessProbe:
            httpGet: {port: 8080, path: /ready}
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            requests: {cpu: 100m}
            limits: {memory: 512Mi}
          securityContext: *restricted
          volumeMounts:
            - {name: data, subPath: credentials, mountPath: /credentials, readOnly: true}
            - {name: data, subPath: ratis, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: pod-token
          projected:
            sources:
              - serviceAccountToken: {path: token, audience: AUDIENCE, expirationSeconds: 3600}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
