apiVersion: batch/v1
kind: CronJob
metadata:
  name: balsa-backup
spec:
  schedule: "0 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A job that hangs would block all later ones.
      activeDeadlineSeconds: 3600
      template:
        metadata:
          # With `app: balsa`, the Service and the disruption budget would take this pod for a node.
          labels: {app: balsa-backup}
        spec:
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 7201
            runAsGroup: 7201
            fsGroup: 7201
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: backup
              image: balsa:latest
              imagePullPolicy: IfNotPresent
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              command: [tini, -g, --, sh, /scripts/save.sh, /backups, /etc/balsa-backup/key]
              env:
                - {name: COPIES, value: "7"}
                - {name: BALSA_CLUSTER, value: "balsa:7201"}
              envFrom:
                # The components key and tls provide these.
                - configMapRef: {name: balsa-key-env, optional: true}
                - configMapRef: {name: balsa-tls-env, optional: true}
              resources:
                requests: {cpu: 100m, memory: 512Mi}
                limits: {memory: 512Mi}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: script, mountPath: /scripts}
                - {name: key, mountPath: /etc/balsa-key, readOnly: true}
                - {name: tls, mountPath: /etc/balsa-tls, readOnly: true}
                - {name: backup-key, mountPath: /etc/balsa-backup, readOnly: true}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: balsa-backups}
            - name: script
              configMap: {name: balsa-backup-script}
            - name: key
              secret: {secretName: balsa-key, defaultMode: 0440, optional: true}
            - name: tls
              secret: {secretName: balsa-tls, defaultMode: 0440, optional: true}
            - name: backup-key
              secret: {secretName: balsa-backup, defaultMode: 0440, optional: true}
---
# Lets `kubectl exec` read and delete the backups. A node's pod can't mount them, since its own volume may be in another zone.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: balsa-backups
spec:
  # While this pod runs, a job on another host can't attach the volume.
  replicas: 0
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: balsa-backups}
  template:
    metadata:
      labels: {app: balsa-backups}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 7201
        runAsGroup: 7201
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: backups
          image: balsa:latest
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          command: [tini, --, sleep, infinity]
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            - {name: backups, mountPath: /backups}
      volumes:
        - name: backups
          persistentVolumeClaim: {claimName: balsa-backups}
