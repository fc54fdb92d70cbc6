# For a chart that has this one as a dependency. With false, nothing is rendered.
enabled: true

image:
  # Build it as docs/kubernetes.md, "The image", says, and push it to a registry of yours.
  repository: gaios
  # Default: the appVersion of the chart.
  tag: ''
  # Such as sha256:…. It takes the place of the tag.
  digest: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The module for `gaios serve` in the image, such as /app/dist/server.mjs, or a built release. Default: the recipes.
module: ''

# The cluster manages its own members (docs/self-managing.md). Without this, you add and remove them by command.
autopilot:
  enabled: false
  # The number of voters of each group, at most 9: the option `replicas` of Gaios. Default: initialReplicas.
  # voters: 3
  # spread: a pod runs its share of the groups. everywhere: it runs all of them. Default: spread.
  # placement: everywhere

# The number of pods: see deploy/helm/gaios/README.md, "Scaling".
replicas: 3
# The number of pods that bootstrap the cluster. Never change it afterwards.
initialReplicas: 3
# Only after you have turned the autopilot off: the node id of each pod, in the order of the pods. Default: 1, 2, 3, …
nodeIds: []

# Further options, as in a file for `gaios serve`: groupCount, logLevel, tuning, …
config: {}

secret:
  # A Secret of your own with the keys below, `admin-token`, and those of clients.tokenKeys. Default: the chart makes one.
  existingSecret: ''
  # The keys that hold the secret of the nodes. Each is accepted. Empty: only certificates are accepted.
  keys: [secret]

tls:
  # A Secret with ca.crt, tls.crt and tls.key, as cert-manager makes it. It must name each pod; a wildcard does not.
  existingSecret: ''

clients:
  # The keys of the Secret that hold tokens of clients. Each is accepted. Empty: certificates or `authenticate` decide.
  tokenKeys: [client-token]
  tls:
    # A Secret with tls.crt and tls.key for the client port. It must name the service and each pod.
    # Default: a new installation makes a certificate, unless config.encryptedNetwork is set.
    existingSecret: ''
    # Makes that certificate also in an upgrade, or beside secret.existingSecret. Not for tools that only render the chart.
    selfSigned: false
    # Whether clients need a certificate that the Secret's ca.crt has signed.
    requireCertificate: false

# Backups on a schedule: see deploy/helm/gaios/README.md, "Backups".
backups:
  # s3://bucket/prefix, or a path in one of extraVolumeMounts. Empty: the nodes make no backups.
  to: ''
  every: 1d
  # The number of whole backups that stay.
  keep: 7
  # Also copy the log at this interval, so that any time since the oldest backup can be restored.
  # logEvery: 1s
  # Public keys of age, to which the backups and the log are encrypted: see docs/backups.md, "Encryption".
  # encryptTo: [age1…]
  # If a group cannot be backed up, save the other groups.
  partial: false
  # The time limit for the checkpoint of each group. Without it, only five minutes without progress end a backup.
  # checkpointTimeout: 1h
  # With the autopilot: if all volumes are empty, the pods start from these backups. Otherwise they refuse to start.
  # restore: true

# The storage for s3:// addresses in `backups`, in `restore`, and in the `gaios` command of a pod.
s3:
  # A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  existingSecret: ''
  # aws-sdk: use the role of the service account in place of a Secret. See docs/backups.md, "Without keys".
  credentials: ''
  region: ''
  # Default: Amazon S3 in the region.
  endpoint: ''

# The ordinals of the pods that are to wait before their server starts: see deploy/helm/gaios/README.md, "Maintenance".
maintenance: []

# Fills empty volumes from a backup. No server starts while this is set: see deploy/helm/gaios/README.md, "Restore a backup".
restore:
  # An s3:// address, or a path in one of extraVolumeMounts.
  from: ''
  # Required with `from`: production, or copy. A copy performs no effects, and makes no scheduled backups.
  as: ''
  # For an encrypted backup: a Secret with the file from age-keygen as key.txt. Only the restore can read it.
  existingSecret: ''
  # More flags for `gaios checkpoint import`, such as --partial.
  flags: []
  # Default: a random one. Where the chart is only rendered, as by Argo CD, set a new text for each restore.
  seed: ''

persistence:
  size: 10Gi
  # Default: the default class of the cluster.
  storageClass: ''

ports:
  peer: 7100
  admin: 7200
  clients: 7300
# '[::]' where pods have IPv6 addresses.
listenHost: 0.0.0.0
clusterDomain: cluster.local

# required: no two pods on one computer. preferred: for a test cluster with fewer computers than pods.
antiAffinity: required
# Further rules. A podAntiAffinity here takes the place of the one above.
affinity: {}
# How long a pod must have been ready before an update stops the next one.
minReadySeconds: 10
# How long a pod that is to stop waits until the others can do without it. With the autopilot, the pod then has as long
# again to hand over its votes, or four times as long if a quorum depends on it.
stopWaitSeconds: 30
# Restarts a server that has not answered for this long, also during a start or a migration. 0: no liveness probe.
livenessSeconds: 0

# No limit for the processor: a throttled node misses heartbeats.
# The memory fits one group of the recipes at their default limits (docs/typed/recipes.md). A small state needs only 512Mi.
resources:
  requests:
    cpu: 500m
    memory: 2Gi

# On OpenShift, which assigns the ids itself, set the first three to null.
podSecurityContext:
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  runAsNonRoot: true
  seccompProfile:
    type: RuntimeDefault

serviceAccount:
  create: false
  # Default: the name of the StatefulSet if it is created, else the default account.
  name: ''
  annotations: {}
  # Gaios itself never calls the API of Kubernetes.
  automountToken: false

# These two need the Prometheus Operator. Give them the labels by which your Prometheus selects them.
# The PodMonitor also needs tls.existingSecret, config.encryptedNetwork or config.adminPublicMetrics.
podMonitor:
  enabled: false
  labels: {}
  interval: 15s
prometheusRule:
  enabled: false
  labels: {}

# Only the pods themselves reach the port for peers. The lists take the `from` entries of a NetworkPolicy.
networkPolicy:
  enabled: false
  # Default: all pods of the namespace.
  clientsFrom: [{ podSelector: {} }]
  # Add your Prometheus here.
  adminFrom: []

# They run before those of the chart, and may mount the volume `data`.
initContainers: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
priorityClassName: ''
