# Mounts a Secret of cert-manager under the file names that the component tls expects.
# List this component after tls and backup; see docs/operations/kubernetes.md#use-cert-manager.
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
            volumes:
              - name: tls
                secret:
                  items:
                    - {key: tls.crt, path: certificate.pem}
                    - {key: tls.key, path: key.pem}
                    - {key: ca.crt, path: authority.pem}
  # This one matches nothing without the component backup.
  - target: {kind: CronJob, name: balsa-backup}
    patch: |
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: balsa-backup}
      spec:
        jobTemplate:
          spec:
            template:
              spec:
                volumes:
                  - name: tls
                    secret:
                      items:
                        - {key: tls.crt, path: certificate.pem}
                        - {key: tls.key, path: key.pem}
                        - {key: ca.crt, path: authority.pem}
