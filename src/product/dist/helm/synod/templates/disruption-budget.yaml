{{- /* A smaller cluster loses its quorum with any member, so a budget would block every drain. */}}
{{- if ge (int .Values.replicas) 3 }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "synod.name" . }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "synod.members" . | nindent 6 }}
{{- end }}
