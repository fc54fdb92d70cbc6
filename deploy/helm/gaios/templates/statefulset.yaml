{{- if include "gaios.enabled" . }}
{{- include "gaios.check" . }}
{{- $name := include "gaios.name" . }}
{{- $domain := include "gaios.domain" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "gaios.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ .Values.replicas }}
  # The first start needs all voters, and every later one a majority, so no pod can wait for the one before it.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: {{ .Values.minReadySeconds }}
  selector:
    matchLabels: {{- include "gaios.selector" . | nindent 6 }}
  # Nothing below depends on `replicas`, so scaling restarts no pod.
  template:
    metadata:
      labels:
        {{- include "gaios.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        checksum/config: {{ toYaml .Values.config | sha256sum | quote }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- with include "gaios.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: {{ (.Values.serviceAccount).automountToken | default false }}
      enableServiceLinks: false
      {{- /* The hook, the hand-over of a voter that a quorum needs, and the closing. */}}
      terminationGracePeriodSeconds: {{ add .Values.stopWaitSeconds (mul 4 (include "gaios.handOverSeconds" .)) 30 }}
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      affinity:
        {{- with .Values.affinity }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- if not (hasKey (.Values.affinity | default dict) "podAntiAffinity") }}
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "gaios.selector" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "gaios.selector" . | nindent 20 }}
          {{- end }}
        {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "gaios.selector" . | nindent 14 }}
      initContainers:
        {{- with .Values.initContainers }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- with (.Values.restore).from }}
        - name: restore
          command:
            - gaios
            - checkpoint
            - import
            - {{ quote . }}
            {{- range until (int $.Values.initialReplicas) }}
            - --node={{ add1 . }}={{ $name }}-{{ . }}.{{ $domain }}:{{ $.Values.ports.peer }}
            {{- end }}
            - --only=$(POD_NAME).{{ $domain }}:{{ $.Values.ports.peer }}
            - --as={{ $.Values.restore.as }}
            - --seed=$(RESTORE_SEED)
            - --out=$(GAIOS_DATA_DIR)
            {{- if $.Values.restore.existingSecret }}
            - --decrypt-with=/etc/gaios/restore/key.txt
            {{- end }}
            {{- range $.Values.restore.flags }}
            - {{ quote . }}
            {{- end }}
          envFrom:
            - configMapRef:
                name: {{ $name }}-restore
          {{- include "gaios.container" $ | nindent 10 }}
          {{- /* One more of the volumeMounts, with which that template ends. */}}
          {{- if $.Values.restore.existingSecret }}
            - name: restore
              mountPath: /etc/gaios/restore
              readOnly: true
          {{- end }}
        {{- end }}
        # Waits while the ConfigMap names this pod. A change of the template would not do: it reaches one pod after the
        # other, and a pod that starts alone is never ready.
        - name: maintenance
          command:
            - node
            - --eval
            - |
              const isHeld = () => require('node:fs').existsSync(process.argv[1]);
              if (!isHeld()) process.exit(0);
              process.on('SIGTERM', () => process.exit(1));
              console.log('This pod waits for as long as the value maintenance names it, or restore.from is set.');
              setInterval(() => isHeld() || process.exit(0), 500);
            - /etc/gaios/config/hold-$(POD_NAME)
          {{- include "gaios.container" . | nindent 10 }}
      containers:
        - name: gaios
          command: [gaios, serve{{ with .Values.module }}, {{ quote . }}{{ end }}, --persistent-data]
          {{- include "gaios.container" . | nindent 10 }}
          ports:
            - name: peer
              containerPort: {{ .Values.ports.peer }}
            - name: admin
              containerPort: {{ .Values.ports.admin }}
            - name: clients
              containerPort: {{ .Values.ports.clients }}
          {{- with .Values.livenessSeconds }}
          livenessProbe:
            {{- include "gaios.probe" (dict "path" "/live" "Values" $.Values) | nindent 12 }}
            periodSeconds: 10
            failureThreshold: {{ add1 (div (add . 9) 10) }}
          {{- end }}
          # Several failures in a row, so that an election takes no pod out of its service.
          readinessProbe:
            {{- include "gaios.probe" (dict "path" "/ready?forTraffic=1" "Values" .Values) | nindent 12 }}
            periodSeconds: 2
            failureThreshold: 5
            {{- if semverCompare "<1.34.0-0" .Capabilities.KubeVersion.Version }}
            # Before 1.34, Kubernetes ignores minReadySeconds when it updates pods that start in parallel.
            successThreshold: {{ add1 (div (add1 .Values.minReadySeconds) 2) }}
            {{- end }}
          # SIGTERM follows when this has ended, whatever its result. The node then hands over what it leads.
          lifecycle:
            preStop:
              exec:
                command: [gaios, ready, --for-restart, --wait, {{ quote .Values.stopWaitSeconds }}]
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          configMap:
            name: {{ $name }}
        - name: secrets
          secret:
            secretName: {{ .Values.secret.existingSecret | default $name | quote }}
        {{- with .Values.tls.existingSecret }}
        - name: tls
          secret:
            secretName: {{ quote . }}
        {{- end }}
        {{- with include "gaios.clientTlsSecret" . }}
        - name: clients-tls
          secret:
            secretName: {{ quote . }}
        {{- end }}
        {{- with (.Values.s3).existingSecret }}
        - name: s3
          secret:
            secretName: {{ quote . }}
        {{- end }}
        {{- with and (.Values.restore).from (.Values.restore).existingSecret }}
        - name: restore
          secret:
            secretName: {{ quote . }}
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote .Values.persistence.size }}
{{- end }}
