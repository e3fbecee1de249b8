{{- $name := include "synod.name" . }}
# The member list is not part of the pod template, so that scaling restarts no member.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-members
  labels:
    {{- include "synod.labels" . | nindent 4 }}
data:
  initial-cluster: {{ include "synod.initialCluster" . | quote }}
{{- /*
Members must be removed before their pods stop, or the cluster could lose its quorum. The cluster admits a new pod only after it has been
added. The first job does both. It runs only when the size changes, so that it cannot block an upgrade that repairs the cluster. The second
job runs after every upgrade, and so also completes a change that was interrupted. It waits until all members have their votes.
*/}}
{{- $jobs := dict "promote" "post-upgrade,post-rollback" }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if and (gt (int .spec.replicas) 0) (ne (int .spec.replicas) (int $.Values.replicas)) }}
{{- $_ := set $jobs "resize" "pre-upgrade" }}
{{- end }}
{{- end }}
{{- range $job, $hooks := $jobs }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ $job }}
  labels:
    {{- include "synod.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $hooks }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # A job must not change the members long after Helm has given up on it.
  activeDeadlineSeconds: 300
  template:
    metadata:
      labels:
        {{- include "synod.labels" $ | nindent 8 }}
        app.kubernetes.io/component: scaling
    spec:
      {{- include "synod.pod" $ | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: {{ $job }}
          {{- include "synod.container" $ | nindent 10 }}
          command:
            - bash
            - -euo
            - pipefail
            - -c
            - |
              member() { synod member "$@" --http {{ include "synod.endpoint" $ }} --timeout 30s; }
              wanted="$(seq -f '{{ $name }}-%g' 0 {{ sub (int $.Values.replicas) 1 }})"
              present="$(member list | awk '$1 ~ /^{{ $name }}-[0-9]+$/ { print $1 }')"
              for pod in $(grep -vxF "$present" <<<"$wanted"); do
                member add "$pod" --host "$pod.{{ include "synod.domain" $ }}" >/dev/null
              done
              if surplus="$(grep -vxF "$wanted" <<<"$present")"; then member remove $surplus; fi
              {{- if eq $job "promote" }}
              member promote $wanted
              {{- end }}
          {{- if $.Values.tls.enabled }}
          env:
            - { name: SYNOD_CA, value: /etc/synod/client/ca.crt }
            - { name: SYNOD_CERT, value: /etc/synod/client/tls.crt }
            - { name: SYNOD_KEY, value: /etc/synod/client/tls.key }
          {{- end }}
          resources:
            requests: { cpu: 100m, memory: 256Mi }
            limits: { memory: 512Mi }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            {{- if $.Values.tls.enabled }}
            - { name: client, mountPath: /etc/synod/client, readOnly: true }
            {{- end }}
      volumes:
        - { name: tmp, emptyDir: {} }
        {{- if $.Values.tls.enabled }}
        - name: client
          secret: { secretName: {{ include "synod.secret" (list $ "client") | quote }}, defaultMode: 288 } # 0440
        {{- end }}
{{- end }}
