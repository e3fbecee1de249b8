{{- $name := include "synod.name" . }}
{{- $scheme := include "synod.scheme" . }}
{{- $secrets := ternary (list "peer" "server" "client") list .Values.tls.enabled }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $members := get .metadata.annotations "synod/members" }}
{{- if ne $members (include "synod.initialCluster" $) }}
{{- fail (printf "replicas, tls.enabled and clusterDomain cannot be changed, because the cluster was formed with the members %s. Keep the earlier values, or install another release" $members) }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "synod.members" . | nindent 4 }}
  annotations:
    synod/members: {{ include "synod.initialCluster" . | quote }}
spec:
  serviceName: {{ $name }}-headless
  replicas: {{ .Values.replicas }}
  # No member is ready without a quorum, so the pods must not wait for each other.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "synod.members" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "synod.members" . | nindent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "synod.pod" . | nindent 6 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "synod.members" . | nindent 20 }}
        {{- end }}
      containers:
        - name: synod
          {{- include "synod.container" . | nindent 10 }}
          command:
            - etcd
            - --name=$(POD_NAME)
            - --data-dir=/data/$(POD_NAME)
            - --listen-client-urls={{ $scheme }}://0.0.0.0:2379
            - --listen-peer-urls={{ $scheme }}://0.0.0.0:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --advertise-client-urls={{ $scheme }}://$(POD_NAME).{{ include "synod.domain" . }}:2379
            - --initial-advertise-peer-urls={{ $scheme }}://$(POD_NAME).{{ include "synod.domain" . }}:2380
            - --initial-cluster={{ include "synod.initialCluster" . }}
            - --initial-cluster-token={{ $name }}
            {{- if .Values.tls.enabled }}
            - --client-cert-auth
            - --trusted-ca-file=/etc/synod/server/ca.crt
            - --cert-file=/etc/synod/server/tls.crt
            - --key-file=/etc/synod/server/tls.key
            - --peer-client-cert-auth
            - --peer-skip-client-san-verification # All pods share one certificate, and a new pod's DNS records appear late.
            - --peer-trusted-ca-file=/etc/synod/peer/ca.crt
            - --peer-cert-file=/etc/synod/peer/tls.crt
            - --peer-key-file=/etc/synod/peer/tls.key
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            {{- include "synod.etcdctl" (list . (printf "%s://localhost:2379" $scheme)) | nindent 12 }}
          ports:
            - { name: client, containerPort: 2379 }
            - { name: peer, containerPort: 2380 }
            - { name: metrics, containerPort: 2381 }
          # /livez needs no quorum, so a member that waits for the others is not restarted.
          startupProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            {{- range $secrets }}
            - { name: {{ . }}, mountPath: /etc/synod/{{ . }}, readOnly: true }
            {{- end }}
      volumes:
        - { name: tmp, emptyDir: {} }
        {{- range $secrets }}
        - name: {{ . }}
          secret: { secretName: {{ include "synod.secret" (list $ .) | quote }}, defaultMode: 288 } # 0440
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
