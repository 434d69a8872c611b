# The volume of the backups. Create it once, with `kubectl apply -f`.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: balsa-backups
  annotations:
    # Kustomize leaves it out of its output, so that `kubectl delete -k` spares it. An overlay's patch of it builds, but has no effect.
    config.kubernetes.io/local-config: "true"
spec:
  accessModes: [ReadWriteOnce]
  resources:
    # It must hold one backup more than COPIES, and as many again after a restore.
    requests: {storage: 10Gi}
