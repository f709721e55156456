# Three nodes on Kubernetes. docs/install.md shows how to make the secret with their certificates.
apiVersion: v1
kind: Service
metadata:
  name: palisade
  labels: {app.kubernetes.io/name: palisade}
spec:
  # Gives each pod a name. Nodes must find each other before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: palisade}
  ports:
    - {name: peers, port: 7001}
    - {name: clients, port: 7002}
    - {name: admin, port: 7003}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: palisade
spec:
  # Two of three nodes are a majority.
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: palisade}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: palisade
  labels: {app.kubernetes.io/name: palisade}
spec:
  serviceName: palisade
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: palisade}
  template:
    metadata:
      labels: {app.kubernetes.io/name: palisade}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "7003", prometheus.io/scheme: https}
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app.kubernetes.io/name: palisade}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: palisade}
      containers:
        - name: palisade
          image: palisade:0.1.0
          # The pod palisade-0 is node 1, and so on.
          command:
            - /bin/sh
            - -c
            - |
              node=$((${HOSTNAME##*-} + 1))
              exec /opt/palisade/bin/palisade server --node-id $node --tls /tls/node-$node
          env:
            - {name: PALISADE_CLUSTER_ID, value: "4711"}
            - {name: PALISADE_DATA, value: /data/node}
            - name: PALISADE_MEMBERS
              value: "1=palisade-0.palisade:7001,palisade-0.palisade:7002;2=palisade-1.palisade:7001,palisade-1.palisade:7002;3=palisade-2.palisade:7001,palisade-2.palisade:7002"
            - {name: PALISADE_LISTEN_PEERS, value: "0.0.0.0:7001"}
            - {name: PALISADE_LISTEN_CLIENTS, value: "0.0.0.0:7002"}
            - {name: PALISADE_ADMIN_LISTEN, value: "0.0.0.0:7003"}
            - {name: PALISADE_LOG_FORMAT, value: json}
          ports:
            - {name: peers, containerPort: 7001}
            - {name: clients, containerPort: 7002}
            - {name: admin, containerPort: 7003}
          # A node that replays a long log is alive, and not ready yet.
          startupProbe:
            httpGet: {path: /livez, port: admin, scheme: HTTPS}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: admin, scheme: HTTPS}
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: admin, scheme: HTTPS}
            periodSeconds: 2
          lifecycle:
            preStop:
              exec:
                # Hands leadership over, if this node leads, before clients are disconnected.
                command:
                  - /bin/sh
                  - -c
                  - |
                    node=$((${HOSTNAME##*-} + 1))
                    exec /opt/palisade/bin/palisade member transfer --from $node --timeout 5s \
                      --endpoints "$HOSTNAME.palisade:7002" --tls /tls/node-$node
          resources:
            requests: {cpu: 500m, memory: 768Mi}
            limits: {memory: 768Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tls, mountPath: /tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: tls
          secret:
            secretName: palisade-tls
            defaultMode: 0440
            items:
              - {key: node-1.crt, path: node-1/tls.crt}
              - {key: node-1.key, path: node-1/tls.key}
              - {key: ca.crt, path: node-1/ca.crt}
              - {key: node-2.crt, path: node-2/tls.crt}
              - {key: node-2.key, path: node-2/tls.key}
              - {key: ca.crt, path: node-2/ca.crt}
              - {key: node-3.crt, path: node-3/tls.crt}
              - {key: node-3.key, path: node-3/tls.key}
              - {key: ca.crt, path: node-3/ca.crt}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
