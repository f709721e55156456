{{- if has .Values.tls.source (list "chart" "existing") }}
{{- $base := include "palisade.name" . }}
{{- /* A cluster answers even without items. 'helm template' and Argo CD ask none. */}}
{{- $seesCluster := lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}
{{- $standardHosts := "cluster.local" }}
{{- $chosenHosts := prepend (default list .Values.tls.extraHosts) (.Values.clusterDomain | default $standardHosts) | join "," }}
{{- /* The CAs come in the order of their names, so this is known before monitoring needs it. */}}
{{- $trustedByClients := "" }}
{{- range $authority, $holders := include "palisade.certificates" . | fromYaml }}
{{- $caName := printf "%s-%s" $base $authority }}
{{- $kept := lookup "v1" "Secret" $.Release.Namespace $caName }}
{{- $isMonitoring := eq $authority "monitoring-ca" }}

{{- /* A store of 0.5.0 has no CA for monitoring, and a new one shuts no client out. */}}
{{- if and (eq $.Values.tls.source "existing") (not $kept) (not (and $isMonitoring $seesCluster)) }}
{{- if $seesCluster }}
{{- fail (printf "tls.source is existing, but the secret %s is missing; put it back, or set tls.source=chart for a new store" $caName) }}
{{- end }}
{{- /* Argo CD passes the cluster's kinds. It neither applies nor prunes these; kubectl would apply them. */}}
{{- if $.Capabilities.APIVersions.Has "v1/Secret" }}
{{- range append (keys $holders | sortAlpha) $authority }}
---
apiVersion: v1
kind: Secret
type: "only for Argo CD; with this tool, set tls.source=secrets"
{{ include "palisade.metadata" (dict "of" $ "name" (printf "%s-%s" $base .) "annotations" (dict "argocd.argoproj.io/hook" "Skip" "helm.sh/resource-policy" "keep")) }}
{{- end }}
{{- end }}

{{- else }}
{{- $ca := "" }}
{{- if $kept }}
{{- $ca = buildCustomCert (get $kept.data "tls.crt") (get $kept.data "tls.key") }}
{{- else }}
{{- $ca = genCA $caName (int (mul 2 (max 3650 $.Values.tls.days))) }}
{{- end }}
{{- $type := "kubernetes.io/tls" }}
{{- $annotations := dict }}
{{- if not $seesCluster }}
{{- /* The API server refuses to change a secret's type, and quotes it. So this replaces no secret. */}}
{{- $type = printf "new at each rendering (%s); to keep the secret, set tls.source=existing" (sha256sum $ca.Cert | trunc 8) }}
{{- $annotations = dict "argocd.argoproj.io/sync-options" "Prune=false" }}
{{- end }}
---
apiVersion: v1
kind: Secret
type: {{ $kept.type | default $type | quote }}
# Like the volumes, a CA outlives its release.
{{ include "palisade.metadata" (dict "of" $ "name" $caName "annotations" (merge (dict "helm.sh/resource-policy" "keep") $annotations)) }}
data:
  tls.crt: {{ b64enc $ca.Cert }}
  tls.key: {{ b64enc $ca.Key }}
{{- range $suffix, $holder := $holders }}
{{- $name := printf "%s-%s" $base $suffix }}
{{- $live := lookup "v1" "Secret" $.Release.Namespace $name }}
{{- $data := $live.data | default dict }}
{{- if and $data (not $kept) }}
{{- fail (printf "the secret %s exists, but its CA %s is missing; put that back, or delete all secrets that it has signed" $name $caName) }}
{{- end }}
{{- $isServer := eq $suffix "server" }}
{{- if or (not $data) (and $isServer (ne $chosenHosts (dig "metadata" "annotations" "palisade-hosts" $standardHosts $live))) }}
{{- $issued := genSignedCert $holder.name (default list $holder.addresses) $holder.hosts (int $.Values.tls.days) $ca }}
{{- $data = merge (dict "tls.crt" (b64enc $issued.Cert) "tls.key" (b64enc $issued.Key)) $data (dict "ca.crt" (b64enc $ca.Cert)) }}
{{- end }}
{{- if $isMonitoring }}
{{- $data = merge (dict "ca.crt" $trustedByClients) $data }}
{{- end }}
{{- $own := deepCopy $annotations }}
{{- if $isServer }}
{{- $trustedByClients = get $data "ca.crt" }}
{{- $_ := set $own "palisade-hosts" $chosenHosts }}
{{- end }}
{{- if and $isServer (hasKey $data "ca.crl") }}
{{- /* Revocations last as long as the CA. A rollback would undo those that a release contains. */}}
{{- $_ := set $own "helm.sh/resource-policy" "keep" }}
{{- $before := default dict $live.metadata.annotations }}
{{- if or (not (hasKey $before "palisade-hosts")) (hasKey $before "palisade-renders-crl") }}
{{- /* The chart of 0.4.0 has rendered this list, so Helm would delete it if it were left out. */}}
{{- $_ := set $own "palisade-renders-crl" "true" }}
{{- else }}
{{- $data = omit $data "ca.crl" }}
{{- end }}
{{- end }}
---
apiVersion: v1
kind: Secret
type: {{ $live.type | default $type | quote }}
{{ include "palisade.metadata" (dict "of" $ "name" $name "annotations" $own) }}
data: {{ toJson $data }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
