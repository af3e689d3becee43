source: https://github.com/kubernetes-sigs/vsphere-csi-driver/pull/4128
symptom: An unbound PVC stays Terminating.
cause: The driver never removes its finalizer.
objects:
  PersistentVolumeClaim/data:
    {
      metadata: { finalizers: [cns.vmware.com/pvc-protection] },
      spec: { storageClassName: "", accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } },
    }
steps:
  - PersistentVolumeClaim/data: delete
expect: [cns.vmware.com/pvc-protection]
