{{/* After --reuse-values, a release lacks the values that its own chart did not have. */}}
{{- define "palisade.pod" -}}
{{- $name := include "palisade.name" . }}
{{- $grace := .Values.terminationGracePeriodSeconds | default 86400 | int }}
{{- $ids := ternary .Values.podSecurityContext (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) (hasKey .Values "podSecurityContext") }}
{{- range $key, $value := $ids }}{{ if eq (toString $value) "" }}{{ $ids = omit $ids $key }}{{ end }}{{ end }}
{{- $setsPeers := regexMatch "(^| )peer-" (keys (default dict .Values.settings) | join " ") }}
{{- $settings := include "palisade.settings" . | fromJson }}
{{- $monitor := printf "%s-monitoring-ca" $name }}
{{- $monitorKey := "tls.crt" }}
{{- $peers := printf "%s-peers" $name }}
{{- $server := printf "%s-server" $name }}
{{- if eq .Values.tls.source "secrets" }}
{{- $peers = required "tls.source=secrets needs tls.peerSecret" .Values.tls.peerSecret }}
{{- $server = required "tls.source=secrets needs tls.serverSecret" .Values.tls.serverSecret }}
{{- range list $peers $server }}
{{- $live := lookup "v1" "Secret" $.Release.Namespace . }}
{{- $isOwn := and (has . (list (print $name "-peers") (print $name "-server"))) (lookup "v1" "Secret" $.Release.Namespace (print $name "-peers-ca")) }}
{{- if and $isOwn (eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $live) $.Release.Name) (ne (dig "metadata" "annotations" "helm.sh/resource-policy" "" $live) "keep") }}
{{- fail (printf "the chart has made the secret %s, and Helm would delete it with tls.source=secrets; set tls.source=existing, or name a copy" .) }}
{{- end }}
{{- end }}
{{- $peersCa := dig "data" "ca.crt" $peers (lookup "v1" "Secret" .Release.Namespace $peers) }}
{{- if eq $peersCa (dig "data" "ca.crt" $server (lookup "v1" "Secret" .Release.Namespace $server)) }}
{{- fail "tls.peerSecret and tls.serverSecret have the same CA, so a client could pass as a peer; give the peers their own" }}
{{- end }}
{{- $monitor = .Values.monitoring.clientSecret }}
{{- $monitorKey = "ca.crt" }}
{{- if $monitor }}
{{- $monitorCa := dig "data" "ca.crt" $monitor (lookup "v1" "Secret" .Release.Namespace $monitor) }}
{{- range list $peers $server }}
{{- if eq $monitorCa (dig "data" "ca.crt" . (lookup "v1" "Secret" $.Release.Namespace .)) }}
{{- fail (printf "monitoring.clientSecret has the CA of the secret %s, so monitoring could read and change keys; give it a CA of its own" .) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if and .Values.backup.bucket .Values.backup.claim }}
{{- fail "backup.bucket and backup.claim are both set; give one" }}
{{- end -}}
metadata:
  labels: {{- include "palisade.merged" (list .Values.commonLabels .Values.podLabels (include "palisade.labels" . | fromYaml)) | nindent 4 }}
  {{- /* A changed secret restarts no pod by itself. */}}
  {{- $restarts := ternary dict (dict "checksum/settings" (toJson $settings.secret | sha256sum)) (empty $settings.secret) }}
  {{- if or .Values.podAnnotations $restarts }}
  annotations: {{- include "palisade.merged" (list .Values.podAnnotations $restarts) | nindent 4 }}
  {{- end }}
spec:
  terminationGracePeriodSeconds: {{ $grace }}
  {{- with include "palisade.serviceAccount" . }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ quote . }}
  {{- end }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
  nodeSelector: {{ toJson .Values.nodeSelector }}
  tolerations: {{ toJson .Values.tolerations }}
  {{- with .Values.affinity }}
  affinity: {{ toJson . }}
  {{- end }}
  {{- $restricted := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
  securityContext: {{- include "palisade.merged" (list $restricted $ids) | nindent 4 }}
  topologySpreadConstraints:
    {{- with .Values.topologySpreadConstraints }}
    {{- toYaml . | nindent 4 }}
    {{- else }}
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: DoNotSchedule
      labelSelector:
        matchLabels: {{ include "palisade.labels" . }}
    - maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: {{ include "palisade.labels" . }}
    {{- end }}
  containers:
    - name: palisade
      image: {{ quote .Values.image }}
      command:
        - /opt/palisade/bin/palisade
        - server
        {{- range $setting, $value := $settings.open }}
        - {{ printf "--%s=%s" $setting $value | replace "$" "$$" | quote }}
        {{- end }}
      envFrom:
        - configMapRef: {name: {{ quote $name }}}
        {{- with .Values.backup.credentialsSecret }}
        - secretRef: {name: {{ quote . }}}
        {{- end }}
        {{- if $settings.secret }}
        # An upgrade may delete it while pods that it has not replaced yet must still restart.
        - secretRef: {name: {{ $name }}-settings, optional: true}
        {{- end }}
      env:
        - name: PALISADE_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - {name: PALISADE_REPLACE_LOST_MEMBERS, value: "true"}
        - {name: PALISADE_STOP_WAIT_SECONDS, value: {{ sub $grace 60 | quote }}}
        - {name: PALISADE_DATA, value: /data/node}
        - {name: PALISADE_LISTEN_PEERS, value: "0.0.0.0:7001"}
        - {name: PALISADE_LISTEN_ETCD, value: "0.0.0.0:7002"}
        - {name: PALISADE_ADMIN_LISTEN, value: "0.0.0.0:7003"}
        - {name: PALISADE_TLS, value: /tls}
        - {name: PALISADE_PEER_CERT_FILE, value: /peers/tls.crt}
        - {name: PALISADE_PEER_KEY_FILE, value: /peers/tls.key}
        - {name: PALISADE_PEER_TRUSTED_CA_FILE, value: /peers/ca.crt}
        - {name: PALISADE_PEER_IDENTITY, value: host}
        {{- if and (eq .Values.tls.source "secrets") (not $setsPeers) }}
        # Clients lack this name, so none passes as a peer even if the two secrets have one CA.
        - {name: PALISADE_PEER_CERT_ALLOWED_HOSTNAME, value: {{ $name }}-0.{{ include "palisade.domain" . }}}
        {{- end }}
        - {name: PALISADE_BACKUP_TO, value: {{ ternary .Values.backup.bucket "/backup" (empty .Values.backup.claim) | replace "$" "$$" | quote }}}
        {{- if .Values.backup.keySecret }}
        - {name: PALISADE_BACKUP_KEY_FILE, value: /backup-key/backup.key}
        {{- end }}
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - {name: peers, containerPort: 7001}
        - {name: clients, containerPort: 7002}
        - {name: admin, containerPort: 7003}
      # A node that waits for its peers, or replays a long log, is alive and not ready.
      startupProbe:
        httpGet: {path: /livez, port: admin, scheme: HTTPS}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 300
        terminationGracePeriodSeconds: 60
      livenessProbe:
        httpGet: {path: /livez, port: admin, scheme: HTTPS}
        timeoutSeconds: 5
        failureThreshold: 6
        terminationGracePeriodSeconds: 60
      readinessProbe:
        httpGet: {path: /readyz, port: admin, scheme: HTTPS}
        periodSeconds: 2
        timeoutSeconds: 5
      resources: {{ toJson .Values.resources }}
      {{- $confined := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
      securityContext: {{- include "palisade.merged" (list $confined .Values.containerSecurityContext) | nindent 8 }}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: tmp, mountPath: /tmp}
        - {name: tls, mountPath: /tls, readOnly: true}
        - {name: peers, mountPath: /peers, readOnly: true}
        {{- if .Values.backup.claim }}
        - {name: backup, mountPath: /backup}
        {{- end }}
        {{- if .Values.backup.keySecret }}
        - {name: backup-key, mountPath: /backup-key, readOnly: true}
        {{- end }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    - name: tls
      projected:
        defaultMode: 0440
        sources:
          - secret: {name: {{ quote $server }}}
          {{- with $monitor }}
          # A node serves without it, and reads it when it appears.
          - secret: {name: {{ quote . }}, optional: true, items: [{key: {{ $monitorKey }}, path: monitoring-ca.crt}]}
          {{- end }}
    - {name: peers, secret: {secretName: {{ quote $peers }}, defaultMode: 0440}}
    {{- with .Values.backup.claim }}
    - {name: backup, persistentVolumeClaim: {claimName: {{ quote . }}}}
    {{- end }}
    {{- with .Values.backup.keySecret }}
    - {name: backup-key, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
    {{- end }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
