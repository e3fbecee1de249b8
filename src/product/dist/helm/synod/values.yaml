image:
  # Build the image from the Dockerfile, and push it to a registry that your cluster can reach.
  repository: synod
  # The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The number of members. Change it with helm upgrade, which adds and removes members, and not with kubectl scale.
replicas: 3

clusterDomain: cluster.local

# More of etcd's flags, such as --auto-compaction-retention=1h.
extraArgs: []

# Further JVM flags. With -XX:TieredStopAtLevel=1, a restarted member takes thousands of clients back sooner, but has less throughput once warm.
javaOptions: ""

# The heap may grow to half of the memory limit, up to 4 GiB (-Xmx changes that). It needs at least 192 MiB.
# A limit of 1Gi holds about 800,000 keys of 44 bytes.
resources:
  requests:
    cpu: 250m
    memory: 1Gi
  limits:
    memory: 1Gi

# Each member has its own volume, which is kept when the release is uninstalled.
storage:
  size: 8Gi
  # Empty selects the cluster's default class.
  className: ""

tls:
  # Without TLS, anyone who can reach the pods can read and write all keys and impersonate a member.
  enabled: true
  # By default, the chart generates certificates that are valid for this many days, and keeps them across upgrades.
  days: 3650
  # To use your own certificates, name three Secrets with the keys ca.crt, tls.crt and tls.key, as cert-manager writes them. Do so as well if your
  # tool renders the chart without access to the cluster (helm template, Argo CD), because every rendering would generate new certificates.
  existingSecrets: {}
  #   peer: for *.NAME-headless.NAMESPACE.svc.CLUSTER_DOMAIN, as server and as client. Its CA should sign nothing else.
  #   server: for the same name, NAME.NAMESPACE.svc and localhost. Clients need a certificate from its CA.
  #   client: for the scaling jobs and for etcdctl in the pods. Its common name is the user, if authentication is enabled.

# Each member writes, verifies and rotates its own backups, in a directory with its name.
backup:
  enabled: false
  interval: 6h
  # The number of backups that each member keeps. The volume needs room for one more.
  keep: 8
  # Each member has its own backup volume, which is kept when the release is uninstalled.
  size: 8Gi
  className: ""
  # A ReadWriteMany claim that all members use instead of their own volumes.
  existingClaim: ""

# Makes a new installation start with the data of a backup. docs/operate/deployment.md has the steps.
restore:
  # The backup's path on its volume, such as synod-0/20260131T030000Z-CLUSTER.db.
  file: ""
  # The claim with the file, if it is not the backup volume. Every member must be able to mount it and write to it.
  claim: ""

# Needs the Prometheus Operator.
podMonitor:
  enabled: false
  interval: 30s
  # The labels by which your Prometheus selects its PodMonitors.
  labels: {}

podAnnotations: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
# By default, members prefer to run on different machines.
affinity: {}
