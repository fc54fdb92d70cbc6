{{/* With --reuse-values, a value that an earlier chart did not have is missing. So these are read as (.Values.a).b. */}}

{{- define "gaios.enabled" -}}
{{- if ne (toString .Values.enabled) "false" }}true{{ end -}}
{{- end -}}

{{- define "gaios.autopilot" -}}
{{- if (.Values.autopilot).enabled }}true{{ end -}}
{{- end -}}

{{- define "gaios.voters" -}}
{{- (.Values.autopilot).voters | default (min .Values.initialReplicas 9) -}}
{{- end -}}

{{- define "gaios.handOverSeconds" -}}
{{- if include "gaios.autopilot" . }}{{ .Values.stopWaitSeconds }}{{ else }}0{{ end -}}
{{- end -}}

{{/* The label of a pod's revision adds 11 characters to the name of a StatefulSet, and may have 63. */}}
{{- define "gaios.name" -}}
{{- $name := ternary .Release.Name (printf "%s-gaios" .Release.Name) (contains "gaios" .Release.Name) -}}
{{- if or (gt (len $name) 52) (not (regexMatch "^[a-z][-a-z0-9]*$" $name)) -}}
{{- fail "the name of the release must begin with a letter, have no dot, and have at most 46 characters" -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "gaios.selector" -}}
app.kubernetes.io/name: gaios
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "gaios.labels" -}}
{{ include "gaios.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{/* What follows the name of a pod in its DNS name. */}}
{{- define "gaios.domain" -}}
{{ include "gaios.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "gaios.serviceAccount" -}}
{{- $account := .Values.serviceAccount | default dict -}}
{{- $account.name | default (ternary "" (include "gaios.name" .) (empty $account.create)) -}}
{{- end -}}

{{/* As JSON. */}}
{{- define "gaios.tokenKeys" -}}
{{- $keys := (.Values.clients).tokenKeys -}}
{{- ternary $keys (list "client-token") (kindIs "slice" $keys) | toJson -}}
{{- end -}}

{{/* Whether the chart makes the certificate of the client port, since nothing else encrypts that port. */}}
{{- define "gaios.makesClientCertificate" -}}
{{- $tls := (.Values.clients).tls | default dict -}}
{{- $isEncrypted := or $tls.existingSecret (.Values.config.clients).tls .Values.config.encryptedNetwork -}}
{{- if or $tls.selfSigned (not $isEncrypted) }}true{{ end -}}
{{- end -}}

{{/* The Secret with the certificate of the client port, if there is one. */}}
{{- define "gaios.clientTlsSecret" -}}
{{- if include "gaios.makesClientCertificate" . }}{{ include "gaios.name" . }}-clients-tls
{{- else }}{{ ((.Values.clients).tls).existingSecret | default "" }}{{ end -}}
{{- end -}}

{{- define "gaios.probe" -}}
httpGet:
  path: {{ quote .path }}
  port: admin
  scheme: {{ if .Values.tls.existingSecret }}HTTPS{{ else }}HTTP{{ end }}
timeoutSeconds: 5
{{- end -}}

{{/* Checks that the pods can reach `.place`, which is the value with the name `.name`. */}}
{{- define "gaios.checkPlace" -}}
{{- if hasPrefix "s3://" .place -}}
{{- $s3 := .Values.s3 | default dict -}}
{{- if not (and (or $s3.existingSecret $s3.credentials) (or $s3.region $s3.endpoint)) -}}
{{- fail (printf "%s is in S3. Set s3.existingSecret or s3.credentials, and s3.region or s3.endpoint" .name) -}}
{{- end -}}
{{- else if .place -}}
{{- $isMounted := false -}}
{{- range .Values.extraVolumeMounts -}}
{{- if hasPrefix (printf "%s/" (clean .mountPath)) (printf "%s/" (clean $.place)) }}{{ $isMounted = true }}{{ end -}}
{{- end -}}
{{- if not $isMounted -}}
{{- fail (printf "%s must be an s3:// address, or a path in one of extraVolumeMounts" .name) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Values that would give a cluster that never starts, or one that loses data. */}}
{{- define "gaios.check" -}}
{{- $replicas := int .Values.replicas -}}
{{- $initial := int .Values.initialReplicas -}}
{{- if and (gt $replicas 0) (lt $replicas $initial) -}}
{{- fail "replicas must be 0, or at least initialReplicas. For a new cluster of another size, set both" -}}
{{- end -}}
{{- include (ternary "gaios.checkManual" "gaios.checkAutopilot" (empty (include "gaios.autopilot" .))) . -}}
{{- include "gaios.checkSwitch" . -}}
{{- if not (or .Values.secret.keys .Values.tls.existingSecret) -}}
{{- fail "the nodes need secret.keys or tls.existingSecret" -}}
{{- end -}}
{{- if and (.Values.restore).from (gt $replicas $initial) -}}
{{- fail "a restore makes a new cluster of initialReplicas pods. Set replicas and initialReplicas to the same number" -}}
{{- end -}}
{{- if and (.Values.restore).from (not (has (.Values.restore.as | default "") (list "production" "copy"))) -}}
{{- fail "restore.from needs restore.as: production, or copy for a copy for staging" -}}
{{- end -}}
{{- with (.Values.backups).encryptTo -}}
{{- /* The schema does not check this, since its message would quote a private key. */ -}}
{{- if not (regexMatch "^(age1[a-z0-9]+[ ,]*)+$" (join "," .)) -}}
{{- fail "backups.encryptTo must be public keys of age, which begin with age1. A private key must stay secret" -}}
{{- end -}}
{{- if not $.Values.backups.to -}}
{{- fail "backups.encryptTo needs backups.to" -}}
{{- end -}}
{{- end -}}
{{- include "gaios.checkPlace" (dict "name" "backups.to" "place" ((.Values.backups).to | default "") "Values" .Values) -}}
{{- include "gaios.checkPlace" (dict "name" "restore.from" "place" ((.Values.restore).from | default "") "Values" .Values) -}}
{{- range list "backups" "s3" -}}
{{- if hasKey $.Values.config . -}}
{{- fail (printf "config.%s is set by the chart. Use the value %s" . .) -}}
{{- end -}}
{{- end -}}
{{- $clientTls := (.Values.clients).tls | default dict -}}
{{- if and $clientTls.requireCertificate (not $clientTls.existingSecret) -}}
{{- fail "clients.tls.requireCertificate needs clients.tls.existingSecret" -}}
{{- end -}}
{{- if gt (len (compact (list $clientTls.existingSecret $clientTls.selfSigned (.Values.config.clients).tls))) 1 -}}
{{- fail "set only one of clients.tls.existingSecret, clients.tls.selfSigned and config.clients.tls" -}}
{{- end -}}
{{- range list "address" "tokenFile" -}}
{{- if hasKey ($.Values.config.clients | default dict) . -}}
{{- fail (printf "config.clients.%s is set by the chart" .) -}}
{{- end -}}
{{- end -}}
{{- if hasKey .Values.config "replicas" -}}
{{- fail "config.replicas is set by the chart. Use the value autopilot.voters for the voters of a group, and replicas for the pods" -}}
{{- end -}}
{{- range list "discover" "address" "nodeId" "nodes" "nodePattern" "nodeCount" "dataDir" "listenAddress" "adminAddress" "adminTokenFile" "secretFile" "tls" -}}
{{- if hasKey $.Values.config . -}}
{{- fail (printf "config.%s is set by the chart" .) -}}
{{- end -}}
{{- end -}}
{{- end -}}
