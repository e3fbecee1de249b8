{{- $name := include "synod.name" . }}
{{- $scheme := include "synod.scheme" . }}
{{- $secrets := ternary (list "peer" "server" "client") list .Values.tls.enabled }}
{{- $hasBackupVolumes := and .Values.backup.enabled (not .Values.backup.existingClaim) }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $member := get .metadata.annotations "synod/members" | splitList "," | first }}
{{- if ne $member (include "synod.initialCluster" $ | splitList "," | first) }}
{{- fail (printf "tls.enabled and clusterDomain cannot be changed, because the cluster knows its members by addresses such as %s. Keep the earlier values, or install another release" $member) }}
{{- end }}
{{- if ne (len .spec.volumeClaimTemplates) (ternary 2 1 $hasBackupVolumes) }}
{{- fail (printf "Kubernetes cannot add the backup volumes to a StatefulSet or remove them. Run \"kubectl --namespace %s delete statefulset %s --cascade=orphan\", which leaves the pods running, and repeat this upgrade without changing replicas" $.Release.Namespace $name) }}
{{- end }}
{{- end }}
{{- if .Values.restore.file }}
{{- if .Release.IsUpgrade }}
{{- fail "restore.file applies only to a new installation. If the restore is complete, add --set restore.file= to this upgrade" }}
{{- else if not (or .Values.restore.claim .Values.backup.enabled) }}
{{- fail "restore.file needs a volume: set restore.claim, or backup.enabled to read it from the backup volume" }}
{{- end }}
{{- range until (int .Values.replicas) }}
{{- with lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name .) }}
{{- fail (printf "a restore needs empty volumes, but the claim %s exists. Choose another release name, or check the backup with \"synod verify\" and then delete the data claims of all members, which loses all writes after the backup" .metadata.name) }}
{{- end }}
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
      {{- with .Values.restore.file }}
      initContainers:
        - name: restore
          {{- include "synod.container" $ | nindent 10 }}
          # A member that has started has a subdirectory with its name. Until then, the restore may be repeated.
          # Both volumes get a mark, so a mark that only the backup's volume has means that the data volume was lost.
          command:
            - bash
            - -c
            - |
              set -eu
              mark=".restored-$RESTORE_ID-$POD_NAME"
              if [ -d "/data/$POD_NAME/$POD_NAME" ]; then exit 0; fi
              if [ -e "/restore/$mark" ] && [ ! -e "/data/$mark" ]; then
                echo "$POD_NAME has lost its volume since $FILE was restored, and does not restore that old backup again." \
                  "If the other members have a quorum, upgrade the release with --set restore.file= and delete this pod." \
                  "Otherwise restore the latest backup into a new installation. To use this file again, delete $mark from its volume." >&2
                exit 1
              fi
              for volume in /data /restore; do
                touch "$volume/$mark" || { echo "The restore cannot be recorded. Make the volume at $volume writable." >&2; exit 1; }
                sync "$volume"
              done
              exec synod restore "/restore/$FILE" --data-dir "/data/$POD_NAME"
          env:
            - { name: RESTORE_ID, value: {{ printf "%s/%s" $.Release.Namespace . | sha256sum | trunc 16 | quote }} }
            - { name: FILE, value: {{ quote . }} }
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          resources: {{ toJson $.Values.resources }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: {{ empty $.Values.restore.claim | ternary "backup" "restore" }}, mountPath: /restore }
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
            - --host-whitelist={{ $name }}.{{ .Release.Namespace }}.svc
            {{- if .Values.backup.enabled }}
            - --backup-dir=/backup
            - --backup-interval={{ .Values.backup.interval }}
            - --backup-keep={{ .Values.backup.keep }}
            {{- end }}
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
            - name: ETCD_INITIAL_CLUSTER
              valueFrom:
                configMapKeyRef: { name: {{ $name }}-members, key: initial-cluster }
            {{- with .Values.javaOptions }}
            - { name: SYNOD_JAVA_OPTS, value: {{ quote . }} }
            {{- end }}
            - { name: ETCDCTL_ENDPOINTS, value: "{{ $scheme }}://localhost:2379" }
            {{- if .Values.tls.enabled }}
            - { name: ETCDCTL_CACERT, value: /etc/synod/client/ca.crt }
            - { name: ETCDCTL_CERT, value: /etc/synod/client/tls.crt }
            - { name: ETCDCTL_KEY, value: /etc/synod/client/tls.key }
            - { name: SYNOD_CA, value: /etc/synod/client/ca.crt }
            - { name: SYNOD_CERT, value: /etc/synod/client/tls.crt }
            - { name: SYNOD_KEY, value: /etc/synod/client/tls.key }
            {{- end }}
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
            {{- if .Values.backup.enabled }}
            - { name: backup, mountPath: /backup }
            {{- end }}
            {{- range $secrets }}
            - { name: {{ . }}, mountPath: /etc/synod/{{ . }}, readOnly: true }
            {{- end }}
      volumes:
        - { name: tmp, emptyDir: {} }
        {{- if and .Values.backup.enabled .Values.backup.existingClaim }}
        - { name: backup, persistentVolumeClaim: { claimName: {{ quote .Values.backup.existingClaim }} } }
        {{- end }}
        {{- if and .Values.restore.file .Values.restore.claim }}
        - { name: restore, persistentVolumeClaim: { claimName: {{ quote .Values.restore.claim }} } }
        {{- end }}
        {{- range $secrets }}
        - name: {{ . }}
          secret: { secretName: {{ include "synod.secret" (list $ .) | quote }}, defaultMode: 288 } # 0440
        {{- end }}
  volumeClaimTemplates:
    {{- include "synod.claim" (list "data" .Values.storage) | nindent 4 }}
    {{- if $hasBackupVolumes }}
    {{- include "synod.claim" (list "backup" .Values.backup) | nindent 4 }}
    {{- end }}
