{{/* Refuses names that get no pods, that other objects of the release have, or that lose the data. */}}
{{- define "palisade.checkNames" -}}
{{- $name := include "palisade.name" . }}
{{- if gt (len $name) 52 }}
{{- fail (printf "the name %s has %d characters, and a StatefulSet gets pods only with at most 52; set a shorter fullnameOverride" $name (len $name)) }}
{{- end }}
{{- if contains "." $name }}
{{- fail (printf "the name %s has a dot, which a service cannot have; set fullnameOverride" $name) }}
{{- end }}

{{- /* A StatefulSet says which chart of its release has made it; one of 0.4.0 does not. */}}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- $notes := default dict .metadata.annotations }}
{{- $maker := get $notes "palisade-chart" | default (ternary "palisade" "" (eq .metadata.name $.Release.Name)) }}
{{- if and (eq (get $notes "meta.helm.sh/release-name") $.Release.Name) (eq $maker (dir $.Template.BasePath)) (ne .metadata.name $name) }}
{{- fail (printf "this store is called %s, and as %s it would start empty; set nameOverride and fullnameOverride as before, or delete its StatefulSet first" .metadata.name $name) }}
{{- end }}
{{- end }}

{{- /* All charts of a release share this map. */}}
{{- if hasKey .Release (print "palisade name " $name) }}
{{- fail (printf "two stores of this release have the name %s; set fullnameOverride for the new one" $name) }}
{{- end }}
{{- $selector := include "palisade.labels" . }}
{{- if hasKey .Release (print "palisade selector " $selector) }}
{{- fail (printf "two stores of this release select their pods by %s; set nameOverride for the new one" $selector) }}
{{- end }}
{{- $_ := set .Release (print "palisade name " $name) true }}
{{- $_ := set .Release (print "palisade selector " $selector) true }}

{{- /* A chart from 'helm create' has a name that contains its own. Its values are not visible here. */}}
{{- if ne (default "" .Values.fullnameOverride) .Release.Name }}
{{- range $parent := splitList "/charts/" .Template.BasePath | initial }}
{{- if and (contains $parent $name) (not (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name)) }}
{{- /* An empty definition replaces none, so this is empty for a parent without that template. */}}
{{- $ask := printf "{{ define %[1]q }}{{ end }}{{ include %[1]q . }}" (print $parent ".fullname") }}
{{- $scope := dict "Chart" (dict "Name" $parent) "Values" (dict "global" $.Values.global) "Release" $.Release "Template" $.Template }}
{{- if eq (tpl $ask $scope | trim) $name }}
{{- fail (printf "the chart %s calls its objects %s too; set %s.fullnameOverride, for example to %s-store, or to %s if this store already has data under that name" $parent $name $.Chart.Name $name $.Release.Name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/*
Refuses a rollout that would take the majority. With the policy Parallel, the controller replaces
the pods from the last one down, and waits only for those that it has replaced.
Takes the root as "of", and the "checksum" of the new pods.
*/}}
{{- define "palisade.checkRollout" -}}
{{- $name := include "palisade.name" .of }}
{{- $namespace := .of.Release.Namespace }}
{{- $live := lookup "apps/v1" "StatefulSet" $namespace $name }}
{{- if and $live (ne .checksum (dig "metadata" "annotations" "checksum/pods" "" $live)) (lt (dig "status" "readyReplicas" 0 $live | int) (int $live.spec.replicas)) }}
{{- $count := min $live.spec.replicas .of.Values.replicas | int }}
{{- $missing := list }}
{{- range $i := until $count }}
{{- $pod := lookup "v1" "Pod" $namespace (printf "%s-%d" $name $i) }}
{{- $isReady := false }}
{{- range dig "status" "conditions" list $pod }}
{{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp)) }}
{{- end }}
{{- if not $isReady }}{{ $missing = append $missing (printf "%s-%d" $name $i) }}{{ end }}
{{- end }}
{{- $last := printf "%s-%d" $name (sub $count 1) }}
{{- /* With fewer ready pods, there is no majority to lose. */}}
{{- if and $missing (not (has $last $missing)) (eq (sub $count (len $missing)) (add1 (div $count 2))) }}
{{- fail (printf "this upgrade would restart %s, which the majority needs while %s is not ready; upgrade when all pods are ready; if that needs this upgrade, see checkUpgrades=false in the manual" $last (join " or " $missing)) }}
{{- end }}
{{- end }}
{{- end }}
