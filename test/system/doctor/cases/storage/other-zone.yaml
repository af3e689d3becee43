source: https://openillumi.com/en/en-fix-k8s-volume-node-affinity-conflict
symptom: A pod with a bound PVC stays Pending.
cause: The volume is in a zone that has no node.
objects:
  PersistentVolume/$NS:
    spec:
      {
        storageClassName: $NS,
        capacity: { storage: 5Gi },
        accessModes: [ReadWriteOnce],
        hostPath: { path: /a },
        nodeAffinity:
          {
            required:
              { nodeSelectorTerms: [{ matchExpressions: [{ key: topology.kubernetes.io/zone, operator: In, values: [east-1c] }] }] },
          },
      }
  PersistentVolumeClaim/data: { spec: { storageClassName: $NS, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
  Deployment/db: { pod: { volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }] } }
expect: [PersistentVolume, east-1c]
