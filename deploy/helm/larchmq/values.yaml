# See docs/operate/kubernetes.md.

# Built from deploy/Dockerfile, and pushed to a registry of yours.
image: larchmq:0.1.0-SNAPSHOT
imagePullSecrets: []

# 3 or 5; 1 to try it out. Read docs/operate/kubernetes.md before you change it for a cluster that exists.
replicas: 3

# Whether the first pod makes the cluster. Set it for the first installation, and take it back afterwards.
bootstrap: false

# A Secret with tls.crt, tls.key and ca.crt. The certificate is for servers and clients, and has the names
# *.RELEASE-brokers.NAMESPACE.svc.cluster.local and RELEASE.NAMESPACE.svc.cluster.local.
tlsSecret: larchmq-tls

# A Secret with users.yaml, as `larchmq user add` writes it: the first users of the cluster.
usersSecret: larchmq-users

clusterDomain: cluster.local

storage:
  size: 20Gi
  # Empty for the default class.
  className: ""

# No limit for the processor: a leader that is throttled for two seconds loses its lease.
resources:
  requests:
    cpu: "1"
    memory: 2Gi
  limits:
    memory: 2Gi

# No two brokers share a value of this node label. Empty lets them share a node, and so its failure.
spreadOver: kubernetes.io/hostname
nodeSelector: {}
tolerations: []

# Further settings of docs/reference/configuration.md, as texts, such as limits.maxMessage: 16MiB
settings: {}
