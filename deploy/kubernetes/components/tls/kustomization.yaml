# mTLS with the Secret balsa-tls, in place of the component key; see docs/operations/kubernetes.md#enable-tls-on-kubernetes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  # A pod concatenates the files of this ConfigMap. So config.yaml must have no section `tls`.
  - name: balsa-config
    behavior: merge
    files: [tls.yaml]
  # For commands that run in the nodes' pods, and for the backup job.
  - name: balsa-tls-env
    literals:
      - BALSA_TLS_CERTIFICATE=/etc/balsa-tls/certificate.pem
      - BALSA_TLS_KEY=/etc/balsa-tls/key.pem
      - BALSA_TLS_AUTHORITY=/etc/balsa-tls/authority.pem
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
                  - configMapRef: {name: balsa-tls-env}
                volumeMounts:
                  - {name: tls, mountPath: /etc/balsa-tls, readOnly: true}
            volumes:
              - name: tls
                secret: {secretName: balsa-tls, defaultMode: 0440}
