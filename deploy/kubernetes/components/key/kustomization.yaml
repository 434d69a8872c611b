# TLS with the cluster key in the Secret balsa-key; see docs/operations/kubernetes.md#deploy-on-kubernetes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  # For the nodes, for commands that run in their pods, and for the backup job.
  - name: balsa-key-env
    literals:
      - BALSA_CLUSTER_KEY=/etc/balsa-key/cluster.key
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: balsa}
      spec:
        template:
          spec:
            containers:
              - name: balsa
                envFrom:
                  - configMapRef: {name: balsa-key-env}
                volumeMounts:
                  - {name: key, mountPath: /etc/balsa-key, readOnly: true}
            volumes:
              - name: key
                secret: {secretName: balsa-key, defaultMode: 0440}
