{{/* The name of the StatefulSet and of the clients' Service, and the prefix of all other names. */}}
{{- define "synod.name" -}}
{{- $name := ternary .Release.Name (printf "%s-synod" .Release.Name) (contains "synod" .Release.Name) -}}
{{- if gt (len $name) 45 }}{{ fail (printf "the name %s has more than 45 characters: choose a shorter release name" $name) }}{{ end -}}
{{- $name -}}
{{- end }}

{{/* The domain in which each member has its pod's name. */}}
{{- define "synod.domain" -}}
{{ include "synod.name" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "synod.scheme" -}}
{{ ternary "https" "http" .Values.tls.enabled }}
{{- end }}

{{- define "synod.endpoint" -}}
{{ include "synod.scheme" . }}://{{ include "synod.name" . }}.{{ .Release.Namespace }}.svc:2379
{{- end }}

{{- define "synod.initialCluster" -}}
{{- range $i := until (int .Values.replicas) -}}
{{- $pod := printf "%s-%d" (include "synod.name" $) $i -}}
{{ if $i }},{{ end }}{{ $pod }}={{ include "synod.scheme" $ }}://{{ $pod }}.{{ include "synod.domain" $ }}:2380
{{- end -}}
{{- end }}

{{/* Takes the root context and one of peer, server and client. */}}
{{- define "synod.secret" -}}
{{- $root := first . -}}
{{ get $root.Values.tls.existingSecrets (last .) | default (printf "%s-%s" (include "synod.name" $root) (last .)) }}
{{- end }}

{{- define "synod.labels" -}}
app.kubernetes.io/name: synod
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Selects the members, but not the pods of the scaling jobs. */}}
{{- define "synod.members" -}}
{{ include "synod.labels" . }}
app.kubernetes.io/component: member
{{- end }}

{{/* The fields that all pods share. With synod.container, they meet the "restricted" Pod Security Standard. */}}
{{- define "synod.pod" -}}
automountServiceAccountToken: false
# A Service named etcd would otherwise define variables that begin with ETCD_, which are read as flags.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "synod.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* Takes a volume's name, and the values with its size and className. */}}
{{- define "synod.claim" -}}
- metadata:
    name: {{ first . }}
  spec:
    accessModes: [ReadWriteOnce]
    {{- with (last .).className }}
    storageClassName: {{ . }}
    {{- end }}
    resources:
      requests:
        storage: {{ (last .).size }}
{{- end }}
