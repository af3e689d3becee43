source: https://github.com/kubernetes/kubernetes/pull/10580
symptom: A PVC is bound to a volume of fifty times its size.
cause: A volume may exceed the request.
objects:
  PersistentVolume/$NS:
    { spec: { storageClassName: $NS, capacity: { storage: 50Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /a } } }
  PersistentVolumeClaim/data: { spec: { storageClassName: $NS, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
expect: healthy
