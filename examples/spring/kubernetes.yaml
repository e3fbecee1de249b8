# Three instances of the example, each with an embedded replica. docs/develop/spring.md shows how to create the image and the secret.
apiVersion: v1
kind: Service
metadata:
  name: billing
spec:
  clusterIP: None
  # The replicas must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: billing }
  ports:
    - { name: peer, port: 25521 }
    - { name: client, port: 8081 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: billing
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: billing }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: billing
spec:
  serviceName: billing
  # To grow, raise this number and list the new members below.
  replicas: 3
  # No instance is ready without a quorum, so the pods must not wait for each other.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: billing }
  template:
    metadata:
      labels: { app: billing }
    spec:
      # This must exceed the longest run of a job.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: billing }
      containers:
        - name: billing
          image: billing:1
          args:
            # Ignore the jar's application.properties, because Spring would add its local members to this list.
            - --spring.config.name=kubernetes
            - --synod.election.name=billing
            - --synod.replica.name=$(POD_NAME)
            - --synod.replica.members.billing-0=billing-0.billing:25521:8081
            - --synod.replica.members.billing-1=billing-1.billing:25521:8081
            - --synod.replica.members.billing-2=billing-2.billing:25521:8081
            # The old pods are not restarted until the new pods are ready, so they must allow them in advance.
            - --synod.replica.allowed=billing-*@billing-*.billing:25521
            - --synod.replica.data-directory=/data
            - --synod.replica.serve-clients=true
            - --synod.replica.settings.listen.host=0.0.0.0
            - --synod.replica.settings.limits.heap=256MiB
            - --synod.replica.settings.security.tls.certificate=/etc/synod/$(POD_NAME).crt
            - --synod.replica.settings.security.tls.key=/etc/synod/$(POD_NAME).key
            - --synod.replica.settings.security.tls.ca=/etc/synod/ca.crt
            - --synod.replica.settings.security.tokens-file=/etc/synod/tokens
            - --server.port=8080
            - --management.endpoint.health.probes.enabled=true
            - --management.endpoint.health.group.readiness.include=readinessState,synod
            - --logging.level.akka=error
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: JAVA_TOOL_OPTIONS, value: -Xmx384m -XX:+ExitOnOutOfMemoryError }
          startupProbe:
            httpGet: { path: /actuator/health/liveness, port: 8080 }
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: { path: /actuator/health/liveness, port: 8080 }
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /actuator/health/readiness, port: 8080 }
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            limits: { memory: 1536Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secrets, mountPath: /etc/synod, readOnly: true }
      volumes:
        - name: secrets
          secret: { secretName: billing-synod, defaultMode: 288 } # 0440
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 8Gi }
