{{- if include "gaios.enabled" . }}
{{- $name := include "gaios.name" . }}
{{- $job := printf "%s/%s" .Release.Namespace $name }}
{{- if (.Values.podMonitor).enabled }}
{{- if not (or .Values.tls.existingSecret .Values.config.encryptedNetwork .Values.config.adminPublicMetrics) }}
{{- fail "podMonitor needs a way to read the metrics: set tls.existingSecret, or config.encryptedNetwork=true if a service mesh encrypts the traffic, or config.adminPublicMetrics=true to let every pod read them" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "gaios.labels" . | nindent 4 }}
    {{- with .Values.podMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "gaios.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: admin
      interval: {{ .Values.podMonitor.interval | default "15s" | quote }}
      {{- if or .Values.tls.existingSecret .Values.config.encryptedNetwork }}
      authorization:
        credentials:
          name: {{ .Values.secret.existingSecret | default $name | quote }}
          key: admin-token
      {{- end }}
      {{- with .Values.tls.existingSecret }}
      scheme: https
      tlsConfig:
        ca:
          secret:
            name: {{ quote . }}
            key: ca.crt
      {{- end }}
      relabelings:
        - targetLabel: job
          replacement: {{ quote $job }}
        # The address of a pod changes with each restart, and is not in its certificate.
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
        {{- if .Values.tls.existingSecret }}
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: __address__
          replacement: ${1}.{{ include "gaios.domain" . }}:{{ .Values.ports.admin }}
        {{- end }}
{{- end }}
{{- if (.Values.prometheusRule).enabled }}
{{- $rules := .Files.Get "alerts.yml" | fromYaml }}
{{- /* Each metric gets the job of this release, so that several releases do not repeat each other's alerts. */}}
{{- $own := printf "job=%q" $job }}
{{- range (first $rules.groups).rules }}
{{- $expr := regexReplaceAll `\b(gaios_\w+|up)([^\w{]|$)` .expr "${1}{}${2}" }}
{{- $expr = regexReplaceAll `\b(gaios_\w+|up)\{` $expr (printf "${1}{%s," $own) | replace ",}" "}" }}
{{- $_ := set . "expr" $expr }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "gaios.labels" . | nindent 4 }}
    {{- with .Values.prometheusRule.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec: {{- toYaml $rules | nindent 2 }}
{{- end }}
{{- end }}
