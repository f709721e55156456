{{- $name := include "palisade.name" . }}
{{- $job := printf "palisade-%s-%s" .Release.Namespace $name }}
{{- $labels := default dict .Values.monitoring.labels }}
{{- if .Values.monitoring.serviceMonitor }}
{{- $secret := printf "%s-monitor-prometheus" $name }}
{{- /* The secret whose ca.crt has the nodes' CA. The operator passes on only the keys that are named. */}}
{{- $trusted := ternary (print $name "-server") $secret (eq .Values.tls.source "cert-manager") }}
{{- if eq .Values.tls.source "secrets" }}
{{- $secret = required "tls.source=secrets needs monitoring.clientSecret" .Values.monitoring.clientSecret }}
{{- $trusted = .Values.tls.serverSecret }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "palisade.metadata" (dict "of" . "labels" $labels) }}
spec:
  selector:
    matchLabels: {{ include "palisade.labels" . }}
  endpoints:
    - port: admin
      scheme: https
      tlsConfig:
        serverName: {{ $name }}-0.{{ include "palisade.domain" . }}
        ca: {secret: {name: {{ quote $trusted }}, key: ca.crt}}
        cert: {secret: {name: {{ quote $secret }}, key: tls.crt}}
        keySecret: {name: {{ quote $secret }}, key: tls.key}
      # The alerts need a job that begins with 'palisade'.
      relabelings:
        - {targetLabel: job, replacement: {{ $job }}}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "palisade.metadata" (dict "of" . "labels" $labels) }}
spec:
  {{- .Files.Get "files/alerts.yml" | trim | nindent 2 }}
    # Also a pod that never ran, which no member misses, and the loss of all pods.
    - name: palisade-pods
      rules:
        - alert: PalisadePodsMissing
          expr: (count(up{job=~"{{ ternary $job "palisade.*" (default false .Values.monitoring.serviceMonitor) }}"} == 1) or vector(0)) < {{ .Values.replicas }}
          for: 5m
          labels:
            severity: warning
            job: {{ $job }}
            namespace: {{ quote .Release.Namespace }}
          annotations:
            summary: "only {{ "{{ $value }}" }} of {{ .Values.replicas }} pods of {{ $name }} answer"
            description: "'kubectl -n {{ .Release.Namespace }} describe statefulset {{ $name }}' and the events of its pods say why."
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
{{ include "palisade.metadata" (dict "of" . "name" (print $name "-dashboard") "labels" (merge (dict "grafana_dashboard" "1") $labels)) }}
data:
  palisade.json: {{ .Files.Get "files/dashboard.json" | toJson }}
{{- end }}
