source: https://github.com/openebs/lvm-localpv/issues/379
symptom: A claim stays Pending.
cause: nodeName bypasses the scheduler, which a WaitForFirstConsumer class needs.
nodes: [{ name: one }]
objects:
  StorageClass/lvm: { provisioner: local.csi.openebs.io, volumeBindingMode: WaitForFirstConsumer }
  PersistentVolumeClaim/data: { spec: { storageClassName: lvm, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
  Deployment/app: { pod: { nodeName: one, volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }] } }
expect: [nodeName]
