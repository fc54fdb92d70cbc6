{{/* The checks that depend on who manages the members: the autopilot, or an operator. */}}

{{- define "gaios.checkAutopilot" -}}
{{- $replicas := int .Values.replicas -}}
{{- $voters := int (include "gaios.voters" .) -}}
{{- if and (gt $replicas 0) (lt $replicas $voters) -}}
{{- fail "replicas must be 0, or at least autopilot.voters, since each voter of a group needs a pod of its own" -}}
{{- end -}}
{{- if and (lt $voters 3) (ge $replicas 3) -}}
{{- fail "set autopilot.voters=3. With fewer voters, the loss of one volume stops the cluster or loses its data, however many pods there are" -}}
{{- end -}}
{{- if hasKey (.Values.config.tuning | default dict) "handOverMs" -}}
{{- fail "config.tuning.handOverMs is set by the chart. Use the value stopWaitSeconds, which also lengthens the grace period" -}}
{{- end -}}
{{- if (.Values.backups).restore -}}
{{- if not .Values.backups.to -}}
{{- fail "backups.restore needs backups.to" -}}
{{- end -}}
{{- if .Values.backups.encryptTo -}}
{{- fail "backups.restore cannot read encrypted backups, since the servers get no private key. Restore those with restore.from" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "gaios.checkManual" -}}
{{- $replicas := int .Values.replicas -}}
{{- if and (eq (int .Values.initialReplicas) 1) (gt $replicas 1) (ne (toString .Values.config.bootstrap) "false") -}}
{{- fail "a cluster that one pod has bootstrapped needs config.bootstrap=false before it grows: otherwise that pod bootstraps another if it loses its volume" -}}
{{- end -}}
{{- if (.Values.backups).restore -}}
{{- fail "backups.restore needs autopilot.enabled" -}}
{{- end -}}
{{- with .Values.nodeIds -}}
{{- if lt (len .) $replicas -}}
{{- fail (printf "nodeIds must have an id for each of the %d pods" $replicas) -}}
{{- end -}}
{{- if ($.Values.restore).from -}}
{{- fail "a restore gives the pods the ids 1, 2, 3 and so on. Remove the value nodeIds" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Compares with the StatefulSet as it is now. Where the chart is only rendered, there is none. */}}
{{- define "gaios.checkSwitch" -}}
{{- with (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "gaios.name" .)).spec -}}
{{- $wasOn := contains `"GAIOS_DISCOVER"` (toJson .template.spec.containers) -}}
{{- $isOn := not (empty (include "gaios.autopilot" $)) -}}
{{- if and $wasOn (not $isOn) (not $.Values.nodeIds) -}}
{{- fail "this release has the autopilot, which has chosen the ids of the nodes. Keep autopilot.enabled=true, or list the id of each pod in nodeIds (deploy/helm/gaios/README.md, \"Turn the autopilot off\")" -}}
{{- end -}}
{{- /* A new pod cannot join while the pods differ, and the update would wait for that pod. */ -}}
{{- if and (ne $wasOn $isOn) .replicas $.Values.replicas (ne (int .replicas) (int $.Values.replicas)) -}}
{{- fail "change autopilot.enabled and replicas in two upgrades, and let the first one finish before the second" -}}
{{- end -}}
{{- end -}}
{{- end -}}
