{{- if and (include "gaios.enabled" .) (include "gaios.makesClientCertificate" .) }}
{{- $name := include "gaios.name" . }}
{{- $secret := include "gaios.clientTlsSecret" . }}
{{- $data := (lookup "v1" "Secret" .Release.Namespace $secret).data }}
{{- if not $data }}
{{- /* `lookup` finds nothing in `helm template` and in a dry run. A real upgrade finds the ConfigMap of the release. */}}
{{- $isRunning := and .Release.IsUpgrade (lookup "v1" "ConfigMap" .Release.Namespace $name) }}
{{- /* Running clients would be cut off by a port that begins to speak TLS, and a tool that only renders would make a new certificate each time. */}}
{{- if and (not ((.Values.clients).tls).selfSigned) (or $isRunning .Values.secret.existingSecret) }}
{{- fail "the client port needs TLS, and its clients must connect with wss://. Set clients.tls.existingSecret, or clients.tls.selfSigned=true to let the chart make a certificate. If a service mesh or the network encrypts all traffic between the pods and their clients, set config.encryptedNetwork=true instead (deploy/helm/gaios/README.md, \"Clients\")" }}
{{- end }}
{{- $service := printf "%s.%s" $name .Release.Namespace }}
{{- $names := list $name $service (printf "%s.svc" $service) (printf "%s.svc.%s" $service .Values.clusterDomain) (printf "*.%s" (include "gaios.domain" .)) "localhost" }}
{{- /* The key of the authority is not kept, so it can sign nothing else. */}}
{{- $authority := genCA (printf "%s clients" $name) 3650 }}
{{- $certificate := genSignedCert $name (list "127.0.0.1") $names 3650 $authority }}
{{- $data = dict "ca.crt" (b64enc $authority.Cert) "tls.crt" (b64enc $certificate.Cert) "tls.key" (b64enc $certificate.Key) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "gaios.labels" . | nindent 4 }}
  annotations:
    # Clients trust its authority, also after the release was installed again.
    helm.sh/resource-policy: keep
data: {{- toYaml $data | nindent 2 }}
{{- end }}
