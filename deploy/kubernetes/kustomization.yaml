# The base for your own kustomization; see docs/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - balsa.yaml
# The name gets a hash of the content. So an edit restarts the pods, and each revision keeps its own configuration.
configMapGenerator:
  - name: balsa-config
    files: [config.yaml]
    options:
      labels: {app: balsa}
patches:
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: balsa}
      $patch: delete
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: balsa}
      spec:
        template:
          metadata:
            annotations: null
          spec:
            volumes:
              - name: config
                configMap: {name: balsa-config}
