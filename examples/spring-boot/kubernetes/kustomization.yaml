apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [shop.yaml, database.yaml]
images: [{name: shop, newName: shop, newTag: "1"}]
# Pods that application.yaml does not list are clients. Never scale below that list.
replicas: [{name: shop, count: 3}]
# The name gets a hash of the content. So an edit restarts the pods, and `kubectl rollout undo` reverts it.
configMapGenerator:
  - name: shop
    files: [application.yaml, dns.security]
