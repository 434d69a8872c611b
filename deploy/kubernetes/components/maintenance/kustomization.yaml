# STOPS THE CLUSTER. Each pod keeps its image, volume and Secrets, but runs no node, so that offline commands can use its data.
# List this component last; see docs/operations/kubernetes.md#restore-a-backup-or-recover-from-a-lost-majority.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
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
                # The node that is restored is the first of its cluster, so it must not join one.
                args:
                  - >-
                    sed "s/NODE/$HOSTNAME/; s/NAMESPACE/$POD_NAMESPACE/; s/join: *true/join: false/" /etc/balsa/*.yaml >/tmp/balsa.yaml
                    && exec sleep infinity
                lifecycle: null
                livenessProbe: null
                readinessProbe: null
                volumeMounts:
                  - {name: backup-key, mountPath: /etc/balsa-backup, readOnly: true}
            volumes:
              - name: backup-key
                secret: {secretName: balsa-backup, defaultMode: 0440, optional: true}
  # These two match nothing without the component backup.
  - target: {kind: Deployment, name: balsa-backups}
    patch: |
      - {op: replace, path: /spec/replicas, value: 1}
  - target: {kind: CronJob, name: balsa-backup}
    patch: |
      - {op: add, path: /spec/suspend, value: true}
