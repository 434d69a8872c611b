# Nightly backups to a volume of their own; see docs/operations/kubernetes.md#schedule-backups.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - backup.yaml
  - volume.yaml
configMapGenerator:
  - name: balsa-backup-script
    files: [save.sh]
