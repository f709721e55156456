# docs/operate/kubernetes.md has the steps.
image: palisade:0.6.0-SNAPSHOT
imagePullSecrets: []

# For the condition of a chart that depends on this one.
enabled: true

# Objects are called NAME: fullnameOverride, else RELEASE-nameOverride, else RELEASE.
# Never change these after the install: another name means other, empty claims.
nameOverride: ""
fullnameOverride: ""
clusterDomain: cluster.local

# Of all objects. The pods get these labels too.
commonLabels: {}
commonAnnotations: {}
podLabels: {}
podAnnotations: {}

# To change this number, also add or remove the members.
replicas: 3

storage:
  size: 20Gi
  # Empty for the default class.
  className: ""

# A node sizes itself by its limit of memory.
resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}
nodeSelector: {}
tolerations: []
affinity: {}
# Empty to spread the pods over machines, and over zones if possible.
topologySpreadConstraints: []
priorityClassName: ""

serviceAccount:
  create: false
  # Empty for NAME if the chart creates the account, and otherwise for the default one.
  name: ""
  annotations: {}

# These add to what the level 'restricted' demands. Where the platform assigns the ids, as
# OpenShift does, set each of the three to "".
podSecurityContext:
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
containerSecurityContext: {}

extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Refuses an upgrade that would restart a pod which the majority needs.
checkUpgrades: true
# A deleted pod serves on while the majority needs it, until a minute before this time ends.
terminationGracePeriodSeconds: 86400

# Further settings of the nodes, such as keep-seconds: 3600. Those that can hold a password go
# into the secret NAME-settings.
settings: {}

tls:
  # chart, existing, cert-manager or secrets.
  source: chart
  # Each gets a certificate with its common name, in the secret NAME-client-CLIENT. It opens all
  # keys until roles are enforced, so give monitoring the secret NAME-monitor-prometheus instead.
  clients: [app]
  # Further names or addresses at which clients call the nodes.
  extraHosts: []
  # How long the chart's own certificates last.
  days: 3650
  # With the source 'secrets': two secrets with tls.crt, tls.key and ca.crt, of different CAs.
  peerSecret: ""
  serverSecret: ""

backup:
  # Either s3://BUCKET/PATH?region=REGION, or a claim that all pods can write at the same time.
  bucket: ""
  claim: ""
  # A secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  credentialsSecret: ""
  # A secret with the file backup.key, which encrypts the archive.
  keySecret: ""
  # The archive to restore if all volumes are empty. The pods' log names it.
  restoreFrom: ""

monitoring:
  # These two need the Prometheus Operator, which selects them by the labels.
  serviceMonitor: false
  alerts: false
  labels: {}
  # With the source 'secrets': a secret like those of the nodes, of a third CA, for Prometheus.
  clientSecret: ""
  # A config map for the sidecar of Grafana.
  dashboard: false
