# The volumes of kubernetes.yaml. They have a file of their own, so that deleting what that file
# describes deletes no data.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-palisade-0
  labels: {app.kubernetes.io/name: palisade, member: palisade-0}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 20Gi}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-palisade-1
  labels: {app.kubernetes.io/name: palisade, member: palisade-1}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 20Gi}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-palisade-2
  labels: {app.kubernetes.io/name: palisade, member: palisade-2}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 20Gi}
