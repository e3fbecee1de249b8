# Gives each member a name that follows its pod to a new address.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "synod.name" . }}-headless
  labels:
    {{- include "synod.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Members must find each other before they can become ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "synod.members" . | nindent 4 }}
  ports:
    - { name: client, port: 2379 }
    - { name: peer, port: 2380 }
    - { name: metrics, port: 2381 }
---
# Sends clients to the members that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "synod.name" . }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "synod.members" . | nindent 4 }}
  ports:
    - { name: client, port: 2379 }
