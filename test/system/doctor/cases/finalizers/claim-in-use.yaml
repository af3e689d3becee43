source: https://github.com/runwhen-contrib/runwhen-local/issues/226
symptom: A PVC stays Terminating.
cause: A pod still uses it.
objects:
  PersistentVolume/$NS:
    { spec: { storageClassName: $NS, capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /data } } }
  PersistentVolumeClaim/data: { spec: { storageClassName: $NS, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
  Pod/inspector: { pod: { volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }] } }
steps:
  - PersistentVolumeClaim/data: delete
expect: [inspector]
