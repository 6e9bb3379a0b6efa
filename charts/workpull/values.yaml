# The operator's image: [registry/]repository[:tag][@digest].
image:
  registry: ""
  repository: workpull/operator
  # The chart's appVersion when empty.
  tag: ""
  # sha256:...; wins over the tag.
  digest: ""
  pullPolicy: IfNotPresent

# The stock intake image, for Producers without an image of their own.
workpullImage:
  registry: ""
  repository: workpull/workpull
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent

# Names of Secrets to pull images with, for the operator and the pods that it
# starts. Each has to be in the namespace of the pod.
imagePullSecrets: []

# Namespaces that the operator works in. With a list it gets Roles there and no
# ClusterRole for its work; empty means all namespaces. Install each release in a
# namespace of its own: releases in one namespace elect one leader.
watchNamespaces: []

# More than one: the others stand by. They elect a leader.
replicas: 1
leaderElection: true

# Aggregated ClusterRoles workpull-view and workpull-edit.
userRoles:
  create: true

serviceAccount:
  create: true
  # The release's full name when empty.
  name: ""
  annotations: {}

metrics:
  enabled: true
  port: 8080
  service:
    enabled: true
    annotations: {}
  # The next three need the CRDs of the Prometheus Operator. Give them the labels
  # that your Prometheus selects by.
  # Scrapes the operator.
  serviceMonitor:
    enabled: false
    labels: {}
    # That of Prometheus when empty.
    interval: ""
  # Scrapes the producers.
  podMonitor:
    enabled: false
    labels: {}
    interval: ""
    # Scrape every worker too. The dashboard and the alerts do not need that.
    workers: false
  prometheusRule:
    enabled: false
    labels: {}
    # Names of alerts to leave out.
    disabled: []
  # A ConfigMap with the label grafana_dashboard=1, for Grafana's sidecar.
  dashboard:
    enabled: false
    # The release's namespace when empty.
    namespace: ""
    labels: {}
    annotations: {}

resources:
  requests:
    cpu: 10m
    memory: 64Mi
  limits:
    memory: 512Mi

nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
podAnnotations: {}
podLabels: {}

# Further arguments of the operator.
extraArgs: []

nameOverride: ""
fullnameOverride: ""
