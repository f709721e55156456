{{- $name := include "palisade.name" . }}
apiVersion: v1
kind: Service
{{ include "palisade.metadata" (dict "of" .) }}
spec:
  # Gives each pod a name. Nodes must find each other before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "palisade.labels" . }}
  ports:
    - {name: peers, port: 7001}
    - {name: clients, port: 7002}
    - {name: admin, port: 7003}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "palisade.metadata" (dict "of" .) }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "palisade.labels" . }}
---
# Only an empty node needs these to be current, so a change restarts no pod.
apiVersion: v1
kind: ConfigMap
{{ include "palisade.metadata" (dict "of" .) }}
data:
  PALISADE_RESTORE_FROM: {{ quote .Values.backup.restoreFrom }}
  PALISADE_ENDPOINTS: {{ include "palisade.endpoints" . }}
  PALISADE_MEMBERS: >-
    {{- range $i := until (int .Values.replicas) }}
    {{- $host := printf "%s-%d.%s" $name $i (include "palisade.domain" $) }}
    {{ $name }}-{{ $i }}={{ $host }}:7001,{{ $host }}:7002;
    {{- end }}
{{- with (include "palisade.settings" . | fromJson).secret }}
---
apiVersion: v1
kind: Secret
{{ include "palisade.metadata" (dict "of" $ "name" (print $name "-settings")) }}
data:
  {{- range $variable, $value := . }}
  {{ $variable }}: {{ b64enc $value | quote }}
  {{- end }}
{{- end }}
{{- with .Values.serviceAccount }}
{{- if .create }}
---
apiVersion: v1
kind: ServiceAccount
{{ include "palisade.metadata" (dict "of" $ "name" .name "annotations" .annotations) }}
automountServiceAccountToken: false
{{- end }}
{{- end }}
