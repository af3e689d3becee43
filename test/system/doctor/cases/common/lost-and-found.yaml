source: https://github.com/sixeyed/kiamol/issues/72
symptom: PostgreSQL crashes on a new volume.
cause: The volume's root contains lost+found, and is mounted as the data directory without a subPath or PGDATA.
objects:
  PersistentVolume/$NS:
    spec: { storageClassName: $NS, capacity: { storage: 5Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /mnt/disk1 } }
  PersistentVolumeClaim/data: { spec: { storageClassName: $NS, accessModes: [ReadWriteOnce], resources: { requests: { storage: 5Gi } } } }
  Secret/db: { data: { password: ZXhhbXBsZQ== } }
  Deployment/db:
    container:
      image: postgres:11
      env: [{ name: POSTGRES_PASSWORD, valueFrom: { secretKeyRef: { name: db, key: password } } }]
      volumeMounts: [{ name: data, mountPath: /var/lib/postgresql/data }]
    pod: { volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }] }
    sim:
      exit-code: "1"
      logs: |
        Data page checksums are disabled.
        initdb: directory "/var/lib/postgresql/data" exists but is not empty
        It contains a lost+found directory, perhaps due to it being a mount point.
        Using a mount point directly as the data directory is not recommended.
        Create a subdirectory under the mount point.
expect: ['/var/lib/postgresql/data|lost\+found', "subPath|PGDATA|mountPath|volumeMount"]
