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

{{/* The certificates of each CA. No client passes as a peer, and no monitor as a client. */}}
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
  {{- range default list .Values.tls.clients | uniq }}
  client-{{ . }}: {name: {{ quote . }}, hosts: []}
  {{- end }}
monitoring-ca:
  monitor-prometheus: {name: palisade monitor, hosts: []}
{{- end }}

{{/*
The settings as text, by who may read them: "open" ones are flags, and "secret" ones are variables.
The secret ones are those that a node leaves out of a debug bundle.
*/}}
{{- define "palisade.settings" -}}
{{- $open := dict }}
{{- $secret := dict }}
{{- range $setting, $value := .Values.settings }}
{{- if not (kindIs "invalid" $value) }}{{/* Helm can keep a removed setting as null. */}}
{{- $text := ternary $value (toJson $value) (kindIs "string" $value) }}
{{- if or (regexMatch "password|secret|token|credential|header|^fence-command$" $setting) (regexMatch "://[^/\\s]*@" $text) }}
{{- if not (has $setting (list "fence-command" "trace-headers" "trace-to")) }}{{/* A node ignores an unknown variable. */}}
{{- fail (printf "settings.%s seems to hold a secret, but only fence-command, trace-headers and trace-to take one; check its name" $setting) }}
{{- end }}
{{- $_ := set $secret (print "PALISADE_" $setting | upper | replace "-" "_") $text }}
{{- else }}
{{- $_ := set $open $setting $text }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson (dict "open" $open "secret" $secret) }}
{{- end }}
