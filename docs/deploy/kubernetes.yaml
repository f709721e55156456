# Three nodes on Kubernetes. docs/operate/kubernetes.md has the steps to install, upgrade and replace them.
#
# Each node has a ReplicaSet of one pod, with its own secret, claim and host name: all pods of a
# StatefulSet would mount the same secret. Applying a changed file restarts no pod.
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
    - {name: etcd, port: 2379}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: palisade
spec:
  # Two of three nodes are a majority.
  minAvailable: 2
  selector:
    matchLabels: {app.kubernetes.io/name: palisade}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: palisade
  labels: {app.kubernetes.io/name: palisade}
data:
  PALISADE_CLUSTER_ID: "4711"
  PALISADE_DATA: /data/node
  # A node refuses an empty volume. Leave this as it is, also for the first start.
  PALISADE_EXPECT_LOG: "true"
  PALISADE_TLS: /tls
  PALISADE_LISTEN_PEERS: 0.0.0.0:7001
  PALISADE_LISTEN_CLIENTS: 0.0.0.0:7002
  PALISADE_LISTEN_ETCD: 0.0.0.0:2379
  PALISADE_ADMIN_LISTEN: 0.0.0.0:7003
  PALISADE_LOG_FORMAT: json
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: palisade-0
  labels: {app.kubernetes.io/name: palisade, member: palisade-0}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: palisade, member: palisade-0}
  template:
    metadata:
      labels: {app.kubernetes.io/name: palisade, member: palisade-0}
    spec:
      hostname: palisade-0
      subdomain: palisade
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      affinity:
        # A new pod of this node waits until the old one is gone: all machines share this key.
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/os
              labelSelector:
                matchLabels: {member: palisade-0}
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
          image: palisade:0.6.0-SNAPSHOT
          command: [/opt/palisade/bin/palisade, server]
          envFrom:
            - configMapRef: {name: palisade}
            # Exists only during the first start of this node, and allows an empty volume.
            - configMapRef: {name: palisade-node-1-new, optional: true}
          env:
            - {name: PALISADE_NODE_ID, value: "1"}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: PALISADE_MEMBERS
              value: >-
                1=palisade-0.palisade.$(NAMESPACE).svc:7001,palisade-0.palisade.$(NAMESPACE).svc:7002;
                2=palisade-1.palisade.$(NAMESPACE).svc:7001,palisade-1.palisade.$(NAMESPACE).svc:7002;
                3=palisade-2.palisade.$(NAMESPACE).svc:7001,palisade-2.palisade.$(NAMESPACE).svc:7002
            # For commands that run in this pod.
            - {name: PALISADE_ENDPOINTS, value: "palisade-0.palisade.$(NAMESPACE).svc:7002"}
          ports:
            - {name: peers, containerPort: 7001}
            - {name: clients, containerPort: 7002}
            - {name: admin, containerPort: 7003}
            - {name: etcd, containerPort: 2379}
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
                  - exec /opt/palisade/bin/palisade member transfer --from "$PALISADE_NODE_ID" --timeout 20s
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
        - name: data
          persistentVolumeClaim: {claimName: data-palisade-0}
        # The whole secret, without items or subPath, so that a new ca.crl reaches the running pod.
        - name: tls
          secret: {secretName: palisade-node-1, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: palisade-1
  labels: {app.kubernetes.io/name: palisade, member: palisade-1}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: palisade, member: palisade-1}
  template:
    metadata:
      labels: {app.kubernetes.io/name: palisade, member: palisade-1}
    spec:
      hostname: palisade-1
      subdomain: palisade
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      affinity:
        # A new pod of this node waits until the old one is gone: all machines share this key.
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/os
              labelSelector:
                matchLabels: {member: palisade-1}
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
          image: palisade:0.6.0-SNAPSHOT
          command: [/opt/palisade/bin/palisade, server]
          envFrom:
            - configMapRef: {name: palisade}
            # Exists only during the first start of this node, and allows an empty volume.
            - configMapRef: {name: palisade-node-2-new, optional: true}
          env:
            - {name: PALISADE_NODE_ID, value: "2"}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: PALISADE_MEMBERS
              value: >-
                1=palisade-0.palisade.$(NAMESPACE).svc:7001,palisade-0.palisade.$(NAMESPACE).svc:7002;
                2=palisade-1.palisade.$(NAMESPACE).svc:7001,palisade-1.palisade.$(NAMESPACE).svc:7002;
                3=palisade-2.palisade.$(NAMESPACE).svc:7001,palisade-2.palisade.$(NAMESPACE).svc:7002
            # For commands that run in this pod.
            - {name: PALISADE_ENDPOINTS, value: "palisade-1.palisade.$(NAMESPACE).svc:7002"}
          ports:
            - {name: peers, containerPort: 7001}
            - {name: clients, containerPort: 7002}
            - {name: admin, containerPort: 7003}
            - {name: etcd, containerPort: 2379}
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
                  - exec /opt/palisade/bin/palisade member transfer --from "$PALISADE_NODE_ID" --timeout 20s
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
        - name: data
          persistentVolumeClaim: {claimName: data-palisade-1}
        # The whole secret, without items or subPath, so that a new ca.crl reaches the running pod.
        - name: tls
          secret: {secretName: palisade-node-2, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: palisade-2
  labels: {app.kubernetes.io/name: palisade, member: palisade-2}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: palisade, member: palisade-2}
  template:
    metadata:
      labels: {app.kubernetes.io/name: palisade, member: palisade-2}
    spec:
      hostname: palisade-2
      subdomain: palisade
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      affinity:
        # A new pod of this node waits until the old one is gone: all machines share this key.
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/os
              labelSelector:
                matchLabels: {member: palisade-2}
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
          image: palisade:0.6.0-SNAPSHOT
          command: [/opt/palisade/bin/palisade, server]
          envFrom:
            - configMapRef: {name: palisade}
            # Exists only during the first start of this node, and allows an empty volume.
            - configMapRef: {name: palisade-node-3-new, optional: true}
          env:
            - {name: PALISADE_NODE_ID, value: "3"}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: PALISADE_MEMBERS
              value: >-
                1=palisade-0.palisade.$(NAMESPACE).svc:7001,palisade-0.palisade.$(NAMESPACE).svc:7002;
                2=palisade-1.palisade.$(NAMESPACE).svc:7001,palisade-1.palisade.$(NAMESPACE).svc:7002;
                3=palisade-2.palisade.$(NAMESPACE).svc:7001,palisade-2.palisade.$(NAMESPACE).svc:7002
            # For commands that run in this pod.
            - {name: PALISADE_ENDPOINTS, value: "palisade-2.palisade.$(NAMESPACE).svc:7002"}
          ports:
            - {name: peers, containerPort: 7001}
            - {name: clients, containerPort: 7002}
            - {name: admin, containerPort: 7003}
            - {name: etcd, containerPort: 2379}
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
                  - exec /opt/palisade/bin/palisade member transfer --from "$PALISADE_NODE_ID" --timeout 20s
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
        - name: data
          persistentVolumeClaim: {claimName: data-palisade-2}
        # The whole secret, without items or subPath, so that a new ca.crl reaches the running pod.
        - name: tls
          secret: {secretName: palisade-node-3, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
