{{- if .Values.backup.enabled }}
{{- $name := printf "%s-backup" (include "synod.name" .) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.backup.className }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.backup.size }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # etcdctl waits indefinitely for a cluster that is down, which would block all later backups.
      activeDeadlineSeconds: 3600
      template:
        metadata:
          labels:
            {{- include "synod.labels" . | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          {{- include "synod.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "synod.container" . | nindent 14 }}
              # Older snapshots are deleted only after the new one has been verified.
              command:
                - bash
                - -euo
                - pipefail
                - -c
                - |
                  cd /backup
                  etcdctl snapshot save unverified.db
                  synod verify unverified.db
                  mv unverified.db "snapshot-$(date -u +%Y%m%dT%H%M%SZ).db"
                  sync .
                  printf '%s\n' snapshot-*.db | head -n -{{ .Values.backup.keep }} | xargs -r rm -v
              env:
                {{- include "synod.etcdctl" (list . (include "synod.endpoint" .)) | nindent 16 }}
              resources:
                requests: { cpu: 100m, memory: 256Mi }
                limits: { memory: 512Mi }
              volumeMounts:
                - { name: backup, mountPath: /backup }
                - { name: tmp, mountPath: /tmp }
                {{- if .Values.tls.enabled }}
                - { name: client, mountPath: /etc/synod/client, readOnly: true }
                {{- end }}
          volumes:
            - { name: backup, persistentVolumeClaim: { claimName: {{ $name }} } }
            - { name: tmp, emptyDir: {} }
            {{- if .Values.tls.enabled }}
            - name: client
              secret: { secretName: {{ include "synod.secret" (list . "client") | quote }}, defaultMode: 288 } # 0440
            {{- end }}
{{- end }}
