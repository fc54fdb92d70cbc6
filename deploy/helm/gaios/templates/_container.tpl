{{/* What the server and the init containers share, so that the `gaios` command works alike in all of them. */}}
{{- define "gaios.container" -}}
{{- $name := include "gaios.name" . -}}
{{- $domain := include "gaios.domain" . -}}
{{- $clientTls := (.Values.clients).tls | default dict -}}
{{- $clientTlsSecret := include "gaios.clientTlsSecret" . -}}
{{- $s3 := .Values.s3 | default dict -}}
{{- $image := .Values.image -}}
{{- $version := ternary (printf ":%s" ($image.tag | default .Chart.AppVersion)) (printf "@%s" $image.digest) (empty $image.digest) -}}
image: {{ print $image.repository $version | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
env:
  - name: POD_NAME
    valueFrom:
      fieldRef:
        fieldPath: metadata.name
  - name: GAIOS_ZONE
    valueFrom:
      fieldRef:
        fieldPath: metadata.labels['topology.kubernetes.io/zone']
  {{- if include "gaios.autopilot" . }}
  - name: GAIOS_CONFIG
    value: /etc/gaios/config/gaios.yaml
  {{- /* DNS lacks a pod that still waits for its volume. With the names of the initial pods, no cluster is bootstrapped meanwhile. */}}
  - name: GAIOS_DISCOVER
    value: "{{ range until (int .Values.initialReplicas) }}{{ $name }}-{{ . }}.{{ $domain }}:{{ $.Values.ports.peer }},{{ end }}{{ $domain }}:{{ .Values.ports.peer }}"
  - name: GAIOS_ADDRESS
    value: "$(POD_NAME).{{ $domain }}:{{ .Values.ports.peer }}"
  - name: GAIOS_REPLICAS
    value: {{ include "gaios.voters" . | quote }}
  {{- with .Values.autopilot.placement }}
  - name: GAIOS_PLACEMENT
    value: {{ . }}
  {{- end }}
  - name: GAIOS_TUNING_HAND_OVER_MS
    value: {{ include "gaios.handOverSeconds" . }}s
  {{- else if .Values.nodeIds }}
  - name: GAIOS_CONFIG
    value: /etc/gaios/config/$(POD_NAME).yaml
  {{- else }}
  - name: GAIOS_CONFIG
    value: /etc/gaios/config/gaios.yaml
  - name: GAIOS_NODE_ID
    value: hostname
  - name: GAIOS_NODE_PATTERN
    value: "{{ $name }}-{ordinal}.{{ $domain }}:{{ .Values.ports.peer }}"
  - name: GAIOS_NODE_COUNT
    value: {{ quote .Values.initialReplicas }}
  {{- end }}
  # A folder of its own, since the root of a volume belongs to root.
  - name: GAIOS_DATA_DIR
    value: /data/node
  - name: GAIOS_LISTEN_ADDRESS
    value: "{{ .Values.listenHost }}:{{ .Values.ports.peer }}"
  - name: GAIOS_ADMIN_ADDRESS
    value: "{{ .Values.listenHost }}:{{ .Values.ports.admin }}"
  {{- /* Otherwise the token would be sent in plain text. Without it, the network can read only the probes. */}}
  {{- if or .Values.tls.existingSecret .Values.config.encryptedNetwork }}
  - name: GAIOS_ADMIN_TOKEN_FILE
    value: /etc/gaios/secrets/admin-token
  {{- end }}
  # Clients are told the name of the pod in place of this host.
  - name: GAIOS_CLIENTS_ADDRESS
    value: "{{ .Values.listenHost }}:{{ .Values.ports.clients }}"
  {{- with include "gaios.tokenKeys" . | fromJsonArray }}
  - name: GAIOS_CLIENTS_TOKEN_FILE
    value: /etc/gaios/secrets/{{ join ",/etc/gaios/secrets/" . }}
  {{- end }}
  {{- if $clientTlsSecret }}
  - name: GAIOS_CLIENTS_TLS_CERT_FILE
    value: /etc/gaios/clients-tls/tls.crt
  - name: GAIOS_CLIENTS_TLS_KEY_FILE
    value: /etc/gaios/clients-tls/tls.key
  {{- if $clientTls.requireCertificate }}
  - name: GAIOS_CLIENTS_TLS_CA_FILE
    value: /etc/gaios/clients-tls/ca.crt
  {{- end }}
  {{- end }}
  {{- with .Values.secret.keys }}
  - name: GAIOS_SECRET_FILE
    value: /etc/gaios/secrets/{{ join ",/etc/gaios/secrets/" . }}
  {{- end }}
  {{- if .Values.tls.existingSecret }}
  - name: GAIOS_TLS_CA_FILE
    value: /etc/gaios/tls/ca.crt
  - name: GAIOS_TLS_CERT_FILE
    value: /etc/gaios/tls/tls.crt
  - name: GAIOS_TLS_KEY_FILE
    value: /etc/gaios/tls/tls.key
  {{- end }}
  {{- if (.Values.backups).to }}
  {{- $variables := dict "to" "TO" "every" "EVERY_MS" "logEvery" "LOG_EVERY_MS" "encryptTo" "ENCRYPT_TO" "keep" "KEEP" "partial" "PARTIAL" "restore" "RESTORE" "checkpointTimeout" "CHECKPOINT_TIMEOUT_MS" }}
  {{- range $key, $value := .Values.backups }}
  - name: GAIOS_BACKUPS_{{ get $variables $key }}
    value: {{ quote (ternary (join "," $value) $value (kindIs "slice" $value)) }}
  {{- end }}
  {{- end }}
  {{- /* Not the variables of AWS, which would also change the SDK in a user's module. */}}
  {{- with $s3.endpoint }}
  - name: GAIOS_S3_ENDPOINT
    value: {{ quote . }}
  {{- end }}
  {{- with $s3.credentials }}
  - name: GAIOS_S3_CREDENTIALS
    value: {{ quote . }}
  {{- end }}
  {{- with $s3.region }}
  - name: GAIOS_S3_REGION
    value: {{ quote . }}
  {{- end }}
  {{- with $s3.existingSecret }}
  - name: GAIOS_S3_ACCESS_KEY_ID
    valueFrom:
      secretKeyRef:
        name: {{ quote . }}
        key: AWS_ACCESS_KEY_ID
  - name: GAIOS_S3_SECRET_ACCESS_KEY_FILE
    value: /etc/gaios/s3/AWS_SECRET_ACCESS_KEY
  {{- end }}
  # For the `gaios` command in this pod. With TLS it needs the name that is in the certificate.
  - name: GAIOS_ADMIN
    value: "{{ if .Values.tls.existingSecret }}$(POD_NAME).{{ $domain }}{{ else }}localhost{{ end }}:{{ .Values.ports.admin }}"
  - name: GAIOS_CLIENTS
    value: "{{ if $clientTlsSecret }}https://$(POD_NAME).{{ $domain }}{{ else }}localhost{{ end }}:{{ .Values.ports.clients }}"
  {{- if include "gaios.makesClientCertificate" . }}
  - name: GAIOS_SERVER_CA_FILE
    value: /etc/gaios/clients-tls/ca.crt
  {{- end }}
  {{- with .Values.extraEnv }}{{ toYaml . | nindent 2 }}{{ end }}
resources: {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
volumeMounts:
  - name: data
    mountPath: /data
  - name: tmp
    mountPath: /tmp
  - name: config
    mountPath: /etc/gaios/config
    readOnly: true
  - name: secrets
    mountPath: /etc/gaios/secrets
    readOnly: true
  {{- if .Values.tls.existingSecret }}
  - name: tls
    mountPath: /etc/gaios/tls
    readOnly: true
  {{- end }}
  {{- if $clientTlsSecret }}
  - name: clients-tls
    mountPath: /etc/gaios/clients-tls
    readOnly: true
  {{- end }}
  {{- if $s3.existingSecret }}
  - name: s3
    mountPath: /etc/gaios/s3
    readOnly: true
  {{- end }}
  {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end -}}
