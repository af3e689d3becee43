source: https://github.com/kubernetes/kubernetes/pull/58522
symptom: A PVC does not bind to the volume that it names.
cause: It requests a block device, and the volume is a file system.
objects:
  PersistentVolume/$NS:
    { spec: { storageClassName: $NS, capacity: { storage: 5Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /a } } }
  PersistentVolumeClaim/raw:
    {
      spec:
        {
          storageClassName: $NS,
          volumeName: $NS,
          volumeMode: Block,
          accessModes: [ReadWriteOnce],
          resources: { requests: { storage: 1Gi } },
        },
    }
expect: [Block, Filesystem]
