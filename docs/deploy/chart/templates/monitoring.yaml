{{- $labels := merge (include "palisade.labels" . | fromYaml) .Values.monitoring.labels }}
{{- if .Values.monitoring.serviceMonitor }}
{{- $secret := printf "%s-client-prometheus" .Release.Name }}
{{- if eq .Values.tls.source "secrets" }}
{{- $secret = required "tls.source=secrets needs monitoring.clientSecret" .Values.monitoring.clientSecret }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels: {{ include "palisade.labels" . }}
  endpoints:
    - port: admin
      scheme: https
      tlsConfig:
        serverName: {{ .Release.Name }}-0.{{ include "palisade.domain" . }}
        ca: {secret: {name: {{ quote $secret }}, key: ca.crt}}
        cert: {secret: {name: {{ quote $secret }}, key: tls.crt}}
        keySecret: {name: {{ quote $secret }}, key: tls.key}
      # The alerts need a job that begins with 'palisade'.
      relabelings:
        - {targetLabel: job, replacement: palisade-{{ .Release.Namespace }}-{{ .Release.Name }}}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson $labels }}
spec:
  {{- .Files.Get "files/alerts.yml" | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-dashboard
  labels: {{ merge (dict "grafana_dashboard" "1") $labels | toJson }}
data:
  palisade.json: {{ .Files.Get "files/dashboard.json" | toJson }}
{{- end }}
