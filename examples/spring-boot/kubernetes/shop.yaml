# Gives each pod a name, such as shop-0.shop. It includes unready pods, so add another Service for your users' traffic.
apiVersion: v1
kind: Service
metadata: {name: shop}
spec:
  clusterIP: None
  # The nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app: shop}
  ports:
    - {name: nodes, port: 7101}
    - {name: clients, port: 7201}
---
# Only the shop's own pods need Balsa's ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: shop}
spec:
  podSelector:
    matchLabels: {app: shop}
  ingress:
    - ports: [{port: http}]
    - from:
        - podSelector:
            matchLabels: {app: shop}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: shop}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: shop}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: shop}
spec:
  serviceName: shop
  replicas: 3
  # A new cluster bootstraps when all its nodes have met, so no pod may wait for another.
  podManagementPolicy: Parallel
  # Lets the DNS caches of clients keep up with a rollout.
  minReadySeconds: 30
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
    spec:
      # See docs/reference/spring-reference.md#graceful-shutdown.
      terminationGracePeriodSeconds: 125
      securityContext:
        runAsNonRoot: true
        runAsUser: 7201
        runAsGroup: 7201
        fsGroup: 7201
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          # In production, require it, as deploy/kubernetes/components/anti-affinity does.
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: shop}
      containers:
        - name: shop
          image: shop
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          env:
            - {name: SPRING_CONFIG_LOCATION, value: /etc/shop/application.yaml}
            # In a small container, Java would choose the Serial collector, whose pauses reach the election timeout.
            - {name: JDK_JAVA_OPTIONS, value: -Xmx512m -XX:+UseG1GC -Djava.security.properties=/etc/shop/dns.security}
          ports:
            - {name: http, containerPort: 8080}
            - {name: nodes, containerPort: 7101}
            - {name: clients, containerPort: 7201}
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 150
          # Also restarts a node that has found its data lost, which then rejoins.
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            timeoutSeconds: 3
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
          # Paces drains too, which ignore minReadySeconds.
          lifecycle:
            preStop:
              exec: {command: [sleep, "15"]}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/shop}
            - {name: config, mountPath: /etc/shop}
            - {name: key, mountPath: /etc/shop-key, readOnly: true}
      volumes:
        - name: config
          configMap: {name: shop}
        - name: key
          secret: {secretName: shop-key, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
