{{- if eq .Values.tls.source "cert-manager" }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ .Release.Name }}-root
  labels: {{ include "palisade.labels" . }}
spec:
  selfSigned: {}
{{- range $authority, $holders := include "palisade.certificates" . | fromYaml }}
{{- $caName := printf "%s-%s" $.Release.Name $authority }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $caName }}
  labels: {{ include "palisade.labels" $ }}
spec:
  isCA: true
  commonName: {{ $caName }}
  secretName: {{ $caName }}
  duration: 175200h
  # With another key, nodes and clients would stop trusting each other at a renewal.
  privateKey: {rotationPolicy: Never}
  issuerRef: {name: {{ $.Release.Name }}-root}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $caName }}
  labels: {{ include "palisade.labels" $ }}
spec:
  ca: {secretName: {{ $caName }}}
{{- range $suffix, $holder := $holders }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $.Release.Name }}-{{ $suffix }}
  labels: {{ include "palisade.labels" $ }}
spec:
  commonName: {{ quote $holder.name }}
  secretName: {{ $.Release.Name }}-{{ $suffix }}
  dnsNames: {{ toJson $holder.hosts }}
  usages: [digital signature, key encipherment, client auth{{ if $holder.hosts }}, server auth{{ end }}]
  issuerRef: {name: {{ $caName }}}
{{- end }}
{{- end }}
{{- end }}
