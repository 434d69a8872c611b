# Stands in for your database: the H2 server in the shop's jar. It trusts every client, so don't use it in production.
apiVersion: v1
kind: Service
metadata: {name: shop-database}
spec:
  clusterIP: None
  selector: {app: shop-database}
  ports: [{port: 9092}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: shop-database}
spec:
  podSelector:
    matchLabels: {app: shop-database}
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: shop}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: shop-database}
spec:
  serviceName: shop-database
  selector:
    matchLabels: {app: shop-database}
  template:
    metadata:
      labels: {app: shop-database}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 7201
        runAsGroup: 7201
        fsGroup: 7201
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: h2
          image: shop
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          command: [java, -cp, /opt/shop.jar, -Dloader.main=org.h2.tools.Server, org.springframework.boot.loader.launch.PropertiesLauncher]
          args: [-tcp, -tcpPort, "9092", -tcpAllowOthers, -ifNotExists, -baseDir, /var/lib/h2]
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/h2}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
