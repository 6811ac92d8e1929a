# See docs/operations/deploy.md#the-helm-chart.

# Build it from the Dockerfile beside this chart, and push it to a registry of yours.
image:
  repository: akka-consensus
  tag: latest
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The name of the StatefulSet and the prefix of all other names. By default it is the release's name, and RELEASE-akka-consensus in a
# subchart. Never change the name of an existing group: it would get empty volumes.
fullnameOverride: ""

# How many pods vote. Three can tolerate one failure, and five can tolerate two.
voters: 3

# How many pods run; as many as voters if it is not set. The others are learners. To shrink, lower voters first, and this afterwards.
replicas: null

# Whether the first pods may bootstrap a group when all their volumes are empty. Every `helm upgrade` forbids that by itself: a group that
# has lost its volumes then waits for a restore, instead of starting again without its data. Tools that only render the chart, such as
# Argo CD, never upgrade. With them, turn this off after the first installation.
mayFound: true

# Lets the pods bootstrap a group after `helm upgrade` too. Set it once if the first installation failed before a group existed.
bootstrapOnUpgrade: false

# How long a deleted pod keeps running while the group would lose its quorum without it. 0 turns this protection off.
stopTimeoutSeconds: 3600

# A Secret with group-key and operator-secret. Without one, the chart generates both, and keeps them even after uninstalling.
keysSecret: ""

# A Secret with tls.crt, tls.key and ca.crt, such as one of cert-manager. The certificate must allow server and client authentication.
# Without one, the chart generates a CA and a certificate for ten years, and keeps them even after uninstalling.
tlsSecret: ""

persistence:
  size: 2Gi
  # Empty for the cluster's default. The journal syncs each vote, so the disk's latency is the locks' latency.
  storageClassName: ""

# Further HOCON for every node.
config: ""

# The memory is for the group's quota of locks: 640 MiB, two snapshots of them, and the process. A group with few locks needs only 512Mi.
# Maps need more: see docs/guides/state-machines.md#memory.
resources:
  requests:
    cpu: 250m
    memory: 2Gi

nodeSelector: {}
tolerations: []
podAnnotations: {}

# Replaces the default, which prefers a different host for each pod.
affinity: {}

# Replaces the default, which prefers an even spread over zones.
topologySpreadConstraints: []

clusterDomain: cluster.local

# A PodMonitor and a PrometheusRule with alerts.yaml. They need the Prometheus Operator.
monitoring:
  enabled: false
  labels: {}
