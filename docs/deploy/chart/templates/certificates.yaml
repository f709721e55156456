{{- if eq .Values.tls.source "chart" }}
{{- range $authority, $holders := include "palisade.certificates" . | fromYaml }}
{{- $caName := printf "%s-%s" $.Release.Name $authority }}
{{- $kept := (lookup "v1" "Secret" $.Release.Namespace $caName).data }}
{{- $ca := "" }}
{{- if $kept }}
{{- $ca = buildCustomCert (get $kept "tls.crt") (get $kept "tls.key") }}
{{- else }}
{{- $ca = genCA $caName (int (mul 2 (max 3650 $.Values.tls.days))) }}
{{- end }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $caName }}
  labels: {{ include "palisade.labels" $ }}
  # Like the volumes, a CA outlives its release.
  annotations: {helm.sh/resource-policy: keep}
data:
  tls.crt: {{ b64enc $ca.Cert }}
  tls.key: {{ b64enc $ca.Key }}
{{- range $suffix, $holder := $holders }}
{{- $name := printf "%s-%s" $.Release.Name $suffix }}
{{- $data := (lookup "v1" "Secret" $.Release.Namespace $name).data }}
{{- if and $data (not $kept) }}
{{- fail (printf "the secret %s exists, but its CA %s is missing; put that back, or delete all secrets that it has signed" $name $caName) }}
{{- else if not $data }}
{{- $issued := genSignedCert $holder.name nil $holder.hosts (int $.Values.tls.days) $ca }}
{{- $data = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $issued.Cert) "tls.key" (b64enc $issued.Key) }}
{{- end }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}
  labels: {{ include "palisade.labels" $ }}
data: {{ toJson $data }}
{{- end }}
{{- end }}
{{- end }}
