apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gaios.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "gaios.labels" . | nindent 4 }}
data:
  gaios.yaml: | {{- toYaml .Values.config | nindent 4 }}
