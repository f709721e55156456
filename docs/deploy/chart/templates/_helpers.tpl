{{/* The claims have this name too, so the default never changes. */}}
{{- define "palisade.name" -}}
{{ .Values.fullnameOverride | default (list .Release.Name .Values.nameOverride | compact | join "-") }}
{{- end }}

{{/* The selector. Its name tells two stores of one release apart. */}}
{{- define "palisade.labels" -}}
{{- $name := include "palisade.name" . -}}
{{- $app := .Values.nameOverride | default (ternary "palisade" $name (eq $name .Release.Name)) -}}
{app.kubernetes.io/name: {{ quote $app }}, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{/* One map of a list of maps. The later ones win, and null removes a key. */}}
{{- define "palisade.merged" -}}
{{- $all := dict }}
{{- range . }}
{{- range $key, $value := . }}
{{- $_ := set $all $key $value }}
{{- if kindIs "invalid" $value }}{{ $_ := unset $all $key }}{{ end }}
{{- end }}
{{- end }}
{{- toYaml $all }}
{{- end }}

{{/* Takes the root as "of", and may take a "name", and more "labels" and "annotations". */}}
{{- define "palisade.metadata" -}}
metadata:
  name: {{ .name | default (include "palisade.name" .of) | quote }}
  namespace: {{ quote .of.Release.Namespace }}
  labels: {{- include "palisade.merged" (list .of.Values.commonLabels .labels (include "palisade.labels" .of | fromYaml)) | nindent 4 }}
  {{- if or .of.Values.commonAnnotations .annotations }}
  annotations: {{- include "palisade.merged" (list .of.Values.commonAnnotations .annotations) | nindent 4 }}
  {{- end }}
{{- end }}

{{- define "palisade.domain" -}}
{{ include "palisade.name" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "palisade.endpoints" -}}
{{- range $i := until (int .Values.replicas) -}}
{{ if $i }},{{ end }}{{ include "palisade.name" $ }}-{{ $i }}.{{ include "palisade.domain" $ }}:7002
{{- end }}
{{- end }}

{{- define "palisade.serviceAccount" -}}
{{- with .Values.serviceAccount }}
{{- .name | default (ternary (include "palisade.name" $) "" (default false .create)) }}
{{- end }}
{{- end }}

{{/* The certificates of each CA. Peers have their own, so no client passes as a peer. */}}
{{- define "palisade.certificates" -}}
{{- $name := include "palisade.name" . -}}
{{- $domain := include "palisade.domain" . -}}
{{- $hosts := list $name -}}
{{- range list $domain (printf "%s.%s" $domain (.Values.clusterDomain | default "cluster.local")) (trimSuffix ".svc" $domain) -}}
{{- $hosts = concat $hosts (list . (printf "*.%s" .)) -}}
{{- end -}}
{{- /* OpenSSL takes no wildcard before a single label. There are at most seven pods. */ -}}
{{- range until 7 }}{{ $hosts = append $hosts (printf "%s-%d.%s" $name . $name) }}{{ end -}}
{{- $addresses := list -}}
{{- range .Values.tls.extraHosts -}}
{{- if regexMatch "^[0-9.]+$|:" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $hosts = append $hosts . }}{{ end -}}
{{- end -}}
peers-ca:
  peers: {name: palisade peer, hosts: ["*.{{ $domain }}"]}
ca:
  server: {name: palisade node, hosts: {{ uniq $hosts | toJson }}, addresses: {{ toJson $addresses }}}
  {{- range concat (default list .Values.tls.clients) (ternary (list "prometheus") list .Values.monitoring.serviceMonitor) | uniq }}
  client-{{ . }}: {name: {{ quote . }}, hosts: []}
  {{- end }}
{{- end }}
