{{- define "palisade.labels" -}}
{app.kubernetes.io/name: palisade, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{- define "palisade.domain" -}}
{{ .Release.Name }}.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "palisade.endpoints" -}}
{{- range $i := until (int .Values.replicas) -}}
{{ if $i }},{{ end }}{{ $.Release.Name }}-{{ $i }}.{{ include "palisade.domain" $ }}:7002
{{- end }}
{{- end }}

{{/* The certificates of each CA. Peers have their own, so no client passes as a peer. */}}
{{- define "palisade.certificates" -}}
{{- $domain := include "palisade.domain" . -}}
peers-ca:
  peers: {name: palisade peer, hosts: ["*.{{ $domain }}"]}
ca:
  server: {name: palisade node, hosts: ["*.{{ $domain }}", "{{ $domain }}"]}
  {{- range concat .Values.tls.clients (ternary (list "prometheus") list .Values.monitoring.serviceMonitor) | uniq }}
  client-{{ . }}: {name: {{ quote . }}, hosts: []}
  {{- end }}
{{- end }}
