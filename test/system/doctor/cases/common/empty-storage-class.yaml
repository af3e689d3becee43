source: https://github.com/cdwv/bitwarden-k8s/issues/13
symptom: A PVC stays Pending although the cluster has a default StorageClass.
cause: The chart sets storageClassName to the empty string, which turns off dynamic provisioning.
nodes: 1
objects:
  StorageClass/general-ssd:
    metadata: { annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
    provisioner: rancher.io/local-path
    volumeBindingMode: WaitForFirstConsumer
  PersistentVolumeClaim/data: { spec: { storageClassName: "", accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
  Deployment/vault:
    container: { volumeMounts: [{ name: data, mountPath: /data }] }
    pod: { volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }] }
expect: ["[Ss]torage ?[Cc]lass", '""|''''|\bempty\b|general-ssd']
