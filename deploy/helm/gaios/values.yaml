image:
  # Build it with deploy/Dockerfile, and push it to a registry of yours.
  repository: gaios
  # Default: the appVersion of the chart.
  tag: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The file in the image that exports your state machines, such as /app/machines.mjs. Default: the recipes.
module: ''

# The number of pods. Members are added and removed by command: see docs/kubernetes.md, "Scaling".
replicas: 3
# The number of pods that found the cluster. Never change it afterwards.
initialReplicas: 3

# Further options, as in a file for `gaios serve`: groupCount, logLevel, tuning, …
config: {}

secret:
  # A Secret of your own with the keys below, `admin-token` and `client-token`. Default: the chart makes one.
  existingSecret: ''
  # The keys that hold the secret of the nodes. The first signs. Empty: only TLS is accepted.
  keys: [secret]

tls:
  # A Secret with ca.crt, tls.crt and tls.key, as cert-manager makes it. It must name each pod; a wildcard does not.
  existingSecret: ''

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

# required: no two pods on one machine. preferred: for a test cluster with fewer machines than pods.
antiAffinity: required
# How long a pod must have been ready before an update stops the next one.
minReadySeconds: 10
# How long a pod that is to stop waits until the others can do without it.
stopWaitSeconds: 30

# No limit for the processor: a throttled node misses heartbeats.
resources:
  requests:
    cpu: 500m
    memory: 512Mi

# On OpenShift, which assigns the ids itself, set the first three to null.
podSecurityContext:
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  runAsNonRoot: true
  seccompProfile:
    type: RuntimeDefault

extraEnv: []
extraVolumes: []
extraVolumeMounts: []
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
priorityClassName: ''
