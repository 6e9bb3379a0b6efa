# The operator's image: [registry/]repository[:tag][@digest].
image:
  registry: ""
  repository: workpull/operator
  # Defaults to the chart's appVersion.
  tag: ""
  # sha256:...; overrides the tag.
  digest: ""
  pullPolicy: IfNotPresent

# The stock image, for the agents of handlers and for Producers that do not set an image.
workpullImage:
  registry: ""
  repository: workpull/workpull
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent

# The image of the relays that run for spec.sources. What is empty follows
# workpullImage, with relay in place of the last workpull in its repository. Set
# a tag or a digest here if workpullImage has a digest. The pull policy is that
# of workpullImage.
relayImage:
  registry: ""
  repository: ""
  tag: ""
  digest: ""

# Names of image pull Secrets for the operator and the pods that it creates.
# Each Secret must exist in the pod's namespace.
imagePullSecrets: []

# The fsGroup of producers with an embedded queue, if their template has none: a
# group ID, or none to leave it to the platform. auto is none on OpenShift, and
# 65532 elsewhere.
producerFSGroup: auto

# Namespaces that the operator watches. Empty means all namespaces. If set, the
# operator gets a Role in each of them instead of a ClusterRole. Install each
# release in a separate namespace, because releases in the same namespace elect
# a single leader.
watchNamespaces: []

# Operator pods. The elected leader is active and the others stand by.
# Defaults to 2. Without leaderElection, the default and the maximum are 1.
replicas: null
leaderElection: true

# Create the aggregated ClusterRoles workpull-view and workpull-edit.
userRoles:
  create: true

serviceAccount:
  create: true
  # Defaults to the release's full name.
  name: ""
  annotations: {}

metrics:
  enabled: true
  port: 8080
  service:
    enabled: true
    annotations: {}
  # serviceMonitor, podMonitor and prometheusRule require the Prometheus Operator
  # CRDs. Set their labels to match the selectors of your Prometheus.

  # Scrapes the operator.
  serviceMonitor:
    enabled: false
    labels: {}
    # Defaults to the scrape interval of Prometheus.
    interval: ""
  # Scrapes the producers.
  podMonitor:
    enabled: false
    labels: {}
    interval: ""
    # Also scrape every worker. The dashboard and the alerts do not need this.
    workers: false
  prometheusRule:
    enabled: false
    labels: {}
    # Names of alerts to disable.
    disabled: []
  # A ConfigMap with the label grafana_dashboard=1, for Grafana's sidecar.
  dashboard:
    enabled: false
    # Defaults to the release's namespace.
    namespace: ""
    labels: {}
    annotations: {}

resources:
  requests:
    cpu: 10m
    memory: 64Mi
  limits:
    memory: 512Mi

# Security contexts of the operator's pod and container. The user is the
# image's (65532), or the one that the platform assigns.
podSecurityContext:
  runAsNonRoot: true
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

# These labels are added to kubernetes.io/os: linux.
nodeSelector: {}
# Unless these cover it, the pods tolerate a lost node for 30 s.
tolerations: []
# The pods prefer different nodes and zones, unless this has a podAntiAffinity.
affinity: {}
priorityClassName: ""
podAnnotations: {}
podLabels: {}

# Additional command-line arguments for the operator.
extraArgs: []

nameOverride: ""
fullnameOverride: ""
