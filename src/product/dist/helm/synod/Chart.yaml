apiVersion: v2
name: synod
description: A replicated key-value store that speaks etcd's API
type: application
version: 3.2.0
appVersion: 3.2.0
kubeVersion: ">=1.27.0-0"
