source: https://github.com/kartoza/docker-postgis/issues/302
symptom: A database cannot create its data directory.
cause: It runs as a non-root user without an fsGroup.
objects:
  CSIDriver/$NS.csi.example.com: { spec: { attachRequired: false } }
  PersistentVolume/$NS:
    {
      spec:
        {
          storageClassName: $NS,
          capacity: { storage: 1Gi },
          accessModes: [ReadWriteOnce],
          csi: { driver: $NS.csi.example.com, volumeHandle: vol-1 },
        },
    }
  PersistentVolumeClaim/data: { spec: { storageClassName: $NS, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
  Deployment/db:
    {
      container: { volumeMounts: [{ name: data, mountPath: /bitnami/postgresql }] },
      pod: { securityContext: { runAsUser: 1001 }, volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }] },
      sim: { exit-code: "1", logs: "mkdir: cannot create directory \u2018/bitnami/postgresql/data\u2019: Permission denied" },
    }
expect: [fsGroup]
