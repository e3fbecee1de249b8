{{- /* Peers have their own CA, so that a client's certificate cannot impersonate a member. The keys of the CAs are not stored. */}}
{{- if and .Values.tls.enabled (not .Values.tls.existingSecrets) }}
{{- $name := include "synod.name" . }}
{{- $data := dict }}
{{- range list "peer" "server" "client" }}
{{- with lookup "v1" "Secret" $.Release.Namespace (include "synod.secret" (list $ .)) }}
{{- $_ := set $data (trimPrefix (printf "%s-" $name) .metadata.name) .data }}
{{- end }}
{{- end }}
{{- if not $data }}
{{- $days := int .Values.tls.days }}
{{- $members := printf "*.%s" (include "synod.domain" .) }}
{{- $service := printf "%s.%s.svc" $name .Release.Namespace }}
{{- $hosts := list $members $name (printf "%s.%s" $name .Release.Namespace) $service (printf "%s.%s" $service .Values.clusterDomain) "localhost" }}
{{- $peers := genCA (printf "%s peer CA" $name) $days }}
{{- $clients := genCA (printf "%s client CA" $name) $days }}
{{- range $kind, $certificate := dict
  "peer" (genSignedCert $name nil (list $members) $days $peers)
  "server" (genSignedCert $name (list "127.0.0.1") $hosts $days $clients)
  "client" (genSignedCert "root" nil nil $days $clients) }}
{{- $ca := ternary $peers $clients (eq $kind "peer") }}
{{- $_ := set $data $kind (dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $certificate.Cert) "tls.key" (b64enc $certificate.Key)) }}
{{- end }}
{{- else if ne (len $data) 3 }}
{{- fail (printf "one of the Secrets %s-peer, %s-server and %s-client is missing: restore it, or set tls.existingSecrets" $name $name $name) }}
{{- end }}
{{- range $kind, $files := $data }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "synod.secret" (list $ $kind) }}
  labels:
    {{- include "synod.labels" $ | nindent 4 }}
type: kubernetes.io/tls
data: {{ toJson $files }}
{{- end }}
{{- end }}
