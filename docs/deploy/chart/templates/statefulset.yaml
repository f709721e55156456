{{- include "palisade.checkNames" . }}
{{- $pod := include "palisade.pod" . }}
{{- $checksum := sha256sum $pod }}
{{- if ne (toString .Values.checkUpgrades) "false" }}
{{- include "palisade.checkRollout" (dict "of" . "checksum" $checksum) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
{{ include "palisade.metadata" (dict "of" . "annotations" (dict "checksum/pods" $checksum "palisade-chart" (dir .Template.BasePath))) }}
spec:
  serviceName: {{ include "palisade.name" . | quote }}
  replicas: {{ .Values.replicas }}
  # No node is ready before the others run. An upgrade still restarts one at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "palisade.labels" . }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ quote .Values.storage.size }}}}
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
  template: {{- nindent 4 $pod }}
