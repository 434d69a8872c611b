# Three Balsa nodes. Set the image, then:
#   balsa key create cluster.key && kubectl create secret generic balsa-key --from-file=cluster.key
#   kubectl apply -f balsa.yaml
# For certificates of your own, create the Secret balsa-tls instead, uncomment the lines that begin with #tls, and delete
# those that end with #key.
# Prefer Kustomize, as in docs/operations/kubernetes.md: with this file alone, `kubectl rollout undo` can't undo an edit of the ConfigMap.
apiVersion: v1
kind: Service
metadata:
  name: balsa
  labels: {app: balsa}
spec:
  # Each pod has a name of its own: balsa-0.balsa. Clients use balsa:7201, or balsa.NAMESPACE.svc:7201 from other namespaces.
  clusterIP: None
  # The nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app: balsa}
  ports:
    - {name: clients, port: 7201}
    - {name: nodes, port: 7101}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: balsa
  labels: {app: balsa}
spec:
  podSelector:
    matchLabels: {app: balsa}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: clients}]
    - from:
        - podSelector:
            matchLabels: {app: balsa}
      ports: [{port: nodes}]
    # Kubernetes may always send its probes. Add a rule for Prometheus, with the port http, to collect metrics.
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: balsa
  labels: {app: balsa}
data:
  # NODE and NAMESPACE stand for those of the pod.
  balsa.yaml: |
    cluster:
      id: main
      follow_node_list: true
      restore_lost_nodes: true
    node:
      id: NODE
      data_directory: /var/lib/balsa/data
      bind_address: 0.0.0.0
      # Clients are sent here while this node leads. A shorter name means nothing, or another cluster, in other namespaces.
      client_address: NODE.balsa.NAMESPACE.svc
      client_port: 7201
    monitoring:
      metrics:
        endpoints: ["0.0.0.0:7301"]
    #tls tls:
    #tls   certificate: /etc/balsa-tls/certificate.pem
    #tls   key: /etc/balsa-tls/key.pem
    #tls   authority: /etc/balsa-tls/authority.pem
    nodes:
      - {id: balsa-0, address: balsa-0.balsa, port: 7101}
      - {id: balsa-1, address: balsa-1.balsa, port: 7101}
      - {id: balsa-2, address: balsa-2.balsa, port: 7101}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: balsa
  labels: {app: balsa}
spec:
  # Two of three nodes must run.
  maxUnavailable: 1
  selector:
    matchLabels: {app: balsa}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: balsa
  labels: {app: balsa}
spec:
  serviceName: balsa
  # Raise this together with `nodes` in the ConfigMap, but lower it in a later apply: see "Scale and upgrade" in docs/operations/kubernetes.md.
  replicas: 3
  # A new cluster begins when all its nodes have met, so none may wait for another.
  podManagementPolicy: Parallel
  # A client's JVM and the cluster's DNS cache addresses for 30 s each. A faster rollout would replace all pods that it knows, and cost it its locks.
  minReadySeconds: 30
  selector:
    matchLabels: {app: balsa}
  template:
    metadata:
      labels: {app: balsa}
      # Raise this with each edit of the ConfigMap, so that the pods restart.
      annotations: {config-revision: "1"}
    spec:
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 7201
        runAsGroup: 7201
        fsGroup: 7201
        # Otherwise a volume with much data delays each start.
        fsGroupChangePolicy: OnRootMismatch
        # Namespaces with the standard "restricted" take only pods with this profile, and with the securityContext of the container.
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: balsa}
      containers:
        - name: balsa
          image: balsa:latest
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          command: ["tini", "--", "sh", "-c"]
          args:
            - sed "s/NODE/$HOSTNAME/; s/NAMESPACE/$POD_NAMESPACE/" /etc/balsa/*.yaml >/tmp/balsa.yaml && exec balsa serve --config /tmp/balsa.yaml
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            # Only for the node. BALSA_JAVA_OPTS would also apply to commands that are run in this container.
            - {name: BALSA_SERVER_JAVA_OPTS, value: "-Xmx512m"}
            # For the node, and for commands that are run in this container.
            - {name: BALSA_CLUSTER_KEY, value: /etc/balsa-key/cluster.key} #key
            # For commands that are run in this container.
            #tls - {name: BALSA_TLS_CERTIFICATE, value: /etc/balsa-tls/certificate.pem}
            #tls - {name: BALSA_TLS_KEY, value: /etc/balsa-tls/key.pem}
            #tls - {name: BALSA_TLS_AUTHORITY, value: /etc/balsa-tls/authority.pem}
          ports:
            - {name: clients, containerPort: 7201}
            - {name: nodes, containerPort: 7101}
            - {name: http, containerPort: 7301}
          # Also answers while the node reads a long log. Does not ask for a leader: a restart would not bring a majority back.
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
          # Drains ignore minReadySeconds, and so do parallel rollouts before Kubernetes 1.34. With this delay, during which the node
          # still serves, the first new pod is 30 s old before the last old one stops.
          lifecycle:
            preStop:
              exec: {command: [sleep, "15"]}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/balsa}
            - {name: config, mountPath: /etc/balsa}
            - {name: key, mountPath: /etc/balsa-key, readOnly: true} #key
            #tls - {name: tls, mountPath: /etc/balsa-tls, readOnly: true}
      volumes:
        - name: config
          configMap: {name: balsa}
        - {name: key, secret: {secretName: balsa-key, defaultMode: 0440}} #key
        #tls - name: tls
        #tls   secret: {secretName: balsa-tls, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
