# docs/operate/kubernetes.md has the steps.
image: palisade:0.5.0-SNAPSHOT
imagePullSecrets: []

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

# Further settings of the nodes, such as keep-seconds: 3600.
settings: {}

tls:
  # chart, cert-manager or secrets.
  source: chart
  # Each gets a certificate with its common name, in the secret RELEASE-client-NAME.
  clients: [app]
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
  # With the source 'secrets': the certificate that Prometheus shows.
  clientSecret: ""
  # A config map for the sidecar of Grafana.
  dashboard: false
