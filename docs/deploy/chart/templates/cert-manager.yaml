{{- if eq .Values.tls.source "cert-manager" }}
{{- $name := include "palisade.name" . }}
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "palisade.metadata" (dict "of" $ "name" (print $name "-root")) }}
spec:
  selfSigned: {}
{{- range $authority, $holders := include "palisade.certificates" . | fromYaml }}
{{- $caName := printf "%s-%s" $name $authority }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "palisade.metadata" (dict "of" $ "name" $caName) }}
spec:
  isCA: true
  commonName: {{ $caName }}
  secretName: {{ $caName }}
  duration: 175200h
  # With another key, nodes and clients would stop trusting each other at a renewal.
  privateKey: {rotationPolicy: Never}
  issuerRef: {name: {{ $name }}-root}
---
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "palisade.metadata" (dict "of" $ "name" $caName) }}
spec:
  ca: {secretName: {{ $caName }}}
{{- range $suffix, $holder := $holders }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "palisade.metadata" (dict "of" $ "name" (print $name "-" $suffix)) }}
spec:
  commonName: {{ quote $holder.name }}
  secretName: {{ $name }}-{{ $suffix }}
  dnsNames: {{ toJson $holder.hosts }}
  {{- with $holder.addresses }}
  ipAddresses: {{ toJson . }}
  {{- end }}
  usages: [digital signature, key encipherment, client auth{{ if $holder.hosts }}, server auth{{ end }}]
  issuerRef: {name: {{ $caName }}}
{{- end }}
{{- end }}
{{- end }}
