source: https://github.com/helmforgedev/charts/issues/1294
symptom: A rollout never ends.
cause: The old pod holds a volume that only one pod can use.
objects:
  PersistentVolume/$NS:
    {
      spec:
        {
          storageClassName: $NS,
          capacity: { storage: 1Gi },
          accessModes: [ReadWriteOncePod],
          csi: { driver: ebs.csi.aws.com, volumeHandle: vol-2 },
        },
    }
  PersistentVolumeClaim/data:
    { spec: { storageClassName: $NS, accessModes: [ReadWriteOncePod], resources: { requests: { storage: 1Gi } } } }
  Deployment/docs: { pod: { volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }] } }
steps:
  - Deployment/docs: { container: { image: "docs:2" }, pod: { volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }] } }
expect: [Recreate|maxUnavailable]
