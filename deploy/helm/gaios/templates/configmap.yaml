{{- if include "gaios.enabled" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gaios.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "gaios.labels" . | nindent 4 }}
data:
  gaios.yaml: | {{- toYaml .Values.config | nindent 4 }}
  {{- /* What nodePattern gives for the usual ids. The files stay with the autopilot, for pods that are not updated yet. */}}
  {{- $ids := .Values.nodeIds | default list }}
  {{- range $own, $id := $ids }}
  {{- $nodes := list }}
  {{- range $ordinal, $each := $ids }}
  {{- $node := printf "%d=%s-%d.%s:%d" (int $each) (include "gaios.name" $) $ordinal (include "gaios.domain" $) (int $.Values.ports.peer) }}
  {{- if lt $ordinal (int $.Values.initialReplicas) }}
  {{- $nodes = append $nodes $node }}
  {{- else if eq $ordinal $own }}
  {{- $nodes = append $nodes (print $node "/learner") }}
  {{- end }}
  {{- end }}
  {{ include "gaios.name" $ }}-{{ $own }}.yaml: | {{- merge (dict "nodeId" (int $id) "nodes" $nodes) $.Values.config | toYaml | nindent 4 }}
  {{- end }}
  {{- /* A pod that loses its volume must not restore it into a running cluster. So no server starts during a restore. */}}
  {{- $held := ternary .Values.maintenance (until (int .Values.replicas)) (empty (.Values.restore).from) }}
  {{- range $held | default list | uniq }}
  hold-{{ include "gaios.name" $ }}-{{ int . }}: ''
  {{- end }}
{{- if (.Values.restore).from }}
{{- $name := printf "%s-restore" (include "gaios.name" .) }}
{{- $kept := ((lookup "v1" "ConfigMap" .Release.Namespace $name).data).RESTORE_SEED }}
---
# It goes when the restore ends, so that no pod can repeat the restore, and the next one gets a new seed.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "gaios.labels" . | nindent 4 }}
data:
  RESTORE_SEED: {{ .Values.restore.seed | default $kept | default (randAlphaNum 24) | quote }}
{{- end }}
{{- end }}
