# See docs/guides/kubernetes.md. The chart creates no credentials. Every Secret and ConfigMap that these values name
# must exist in the release's Kubernetes namespace.

# The objects are named RELEASE-rollcall. nameOverride replaces "rollcall", and fullnameOverride the whole name. Do not
# change either in an upgrade, because the gateways would get new, empty volumes.
nameOverride: ""
fullnameOverride: ""
# Additional labels for the chart's objects and pods.
commonLabels: {}

image:
  # Required. The repository to which you pushed the gateway's image, such as registry.example.org/rollcall.
  repository: ""
  # Defaults to the chart's appVersion. To pin a digest, write TAG@sha256:DIGEST.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

enrollment:
  # The name of a Secret with the files master.key, ca.pem and ca-key.pem from "rollcall-gateway init". With it, the
  # gateways issue their own certificates and the credentials of nodes. To use the admin.json that "init" wrote, also
  # copy admin-token-sha256 from its gateway.yaml to "config" below.
  secret: ""
  # Whether pods of this Kubernetes cluster may enroll. The gateways then get a service account token without any role,
  # with which they fetch the cluster's public keys. Has no effect without the Secret above.
  localPods: true

# The Secret with your own server certificate (tls.crt) and its key (tls.key). Required without enrollment.secret. If
# both are set, this Secret also needs the certificate's CA (ca.crt), and enrollment.secret needs only master.key.
tlsSecret: ""
# The Secret whose key "password" is the first password of the console's administrator. If this value is empty, the
# gateway writes a one-time password to its volume.
adminPasswordSecret: ""
# The Secret whose key "token" is the bearer token for /metrics. If this value is empty, each gateway generates a token.
metricsTokenSecret: ""

# The gateway's configuration file, as described in docs/reference/settings.md. The chart adds the ports, the store and
# the paths of the Secrets. An upgrade restarts the pods only if it changes a setting that is not reloadable.
# Before an upgrade or a rollback, a Job runs "rollcall-gateway check-config" on the new file.
config:
  # Required. The SPIFFE trust domain of all clients, such as prod.example.org. Give each installation its own.
  trust-domain: ""
  log-format: json
  # If enrollment.secret is set, public-addresses defaults to the DNS name of the Service to which nodes connect.
  # Nodes stay connected to a pod that has become unready. With several gateways, they switch fastest if
  # public-addresses lists each pod's name, such as rollcall-0.rollcall-headless.rollcall.svc.
  # For a console behind an ingress, set console-url.
  #
  # The namespaces that have their own CA, as in {alpha: {trust-bundle: ca.pem, ...}}. A relative path names a key of a
  # ConfigMap or Secret in "files". With etcd, leave this value empty, and run "rollcall namespace apply" instead.
  namespaces: {}

# The ConfigMaps and Secrets whose keys appear as files next to the configuration file, in the format of a projected
# volume's sources. Changing their content restarts no pod, but changing this list does.
files: []
#  - configMap: {name: rollcall-trust}
#  - secret: {name: rollcall-oidc}

# The number of gateways. More than one gateway requires etcd.
replicas: 1

etcd:
  # The host:port of each member. If this list is empty, the registry is stored in SQLite on the gateway's volume.
  endpoints: []
  # The Secret with etcd's CA (ca.crt), and the gateways' client certificate (tls.crt, tls.key). To use a password
  # instead, leave this value empty, and set etcd-ca and etcd-login-file in "config".
  tlsSecret: ""
# The Secret with the certificate that the gateways present to each other (tls.crt, tls.key), and its CA (ca.crt).
# Required if etcd and tlsSecret are both set.
peerTlsSecret: ""

# The heap is two thirds of the memory limit. 3Gi fits 1,000 namespaces and 15,000 nodes. There is no CPU
# limit, because throttling delays heartbeats.
resources:
  requests:
    cpu: 1
  limits:
    memory: 3Gi
# Additional JVM options.
javaOptions: ""
# Additions to the gateway container's env, envFrom and volumeMounts, and to the pod's volumes.
extraEnv: []
extraEnvFrom: []
extraVolumeMounts: []
extraVolumes: []

# Each gateway's volume, which holds its audit log (up to audit-max-size, 2 GiB by default) and the SQLite store.
# Kubernetes does not allow an upgrade to change its size or storage class. To expand a volume, edit its
# PersistentVolumeClaim. The volumes remain after you uninstall the chart. A snapshot of a volume is no substitute for
# a backup, because a gateway that started from it would not know that its state is outdated.
persistence:
  # The data directory's name on the volume. Another name selects a new, empty directory, as for a restore. The chart
  # allows that change only together with "maintenance: true".
  directory: data
  # From the release's first upgrade on, a gateway on SQLite refuses to start if its store is missing. A tool that only
  # renders the chart, such as Argo CD, never upgrades it. With such a tool, set this to true after the first start.
  expectStore: false
  size: 5Gi
  # Defaults to the cluster's default storage class. Do not use a network file system such as NFS.
  storageClass: ""

# The Service to which nodes connect. The console has a separate Service, whose type is always ClusterIP.
service:
  type: ClusterIP
  annotations: {}
  labels: {}
  # The ports of both Services. Enrolled nodes receive these ports, unless config.public-addresses and
  # config.enroll-addresses name others. The pods always listen on the default ports.
  ports:
    node: 8090
    enroll: 8091
    console: 8443
  # For the types NodePort and LoadBalancer, as in {node: 30090, enroll: 30091}. By default, Kubernetes chooses them.
  # If nodes connect through these ports, put them in config.public-addresses and config.enroll-addresses as HOST:PORT.
  nodePorts: {}
  externalTrafficPolicy: ""
  loadBalancerClass: ""
  loadBalancerSourceRanges: []

# The pods' service account, which needs no role. Its token is mounted only for enrollment.localPods.
serviceAccount:
  create: true
  # Defaults to the name of the StatefulSet, or to "default" if create is false.
  name: ""
  annotations: {}

# A ServiceMonitor for the Prometheus Operator. Requires metricsTokenSecret.
serviceMonitor:
  enabled: false
  labels: {}
  # How Prometheus verifies the gateways. By default, it trusts the CA in enrollment.secret. If tlsSecret is set, it
  # trusts that Secret's ca.crt, and expects a certificate for the DNS name of the Service to which nodes connect.
  tlsConfig: {}

# A NetworkPolicy that admits only gateways to the peer port. It does not restrict outgoing connections.
networkPolicy:
  enabled: false
  # The clients that may connect, in the format of a NetworkPolicy's "from". An empty list admits every client.
  # Also applies to the enrollment port.
  nodePortFrom: []
  # The clients that may connect to the console port. Include Prometheus and any ingress controller.
  consolePortFrom: []

# On OpenShift, which assigns these IDs, set all three to null.
podSecurityContext:
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
# By default, the gateways prefer different machines, and then different zones.
affinity: {}

# Stops all gateways, and runs one idle pod with the first gateway's volume, in which you can restore a backup.
# To upgrade several gateways to a new storage format, run "helm upgrade" with this value set to true, and then again
# without it. The same two commands finish a rolling upgrade that has stalled.
maintenance: false
