source: https://github.com/abstractinfrastructure/k8s-intro-tutorials/issues/5
symptom: A claim stays Pending.
cause: The claim's selector matches no volume. This variant has a volume with another label.
objects:
  PersistentVolume/$NS:
    {
      metadata: { labels: { type: local } },
      spec: { storageClassName: $NS, capacity: { storage: 1Gi }, accessModes: [ReadWriteMany], hostPath: { path: /a } },
    }
  PersistentVolumeClaim/html:
    {
      spec:
        {
          storageClassName: $NS,
          selector: { matchLabels: { type: hostpath } },
          accessModes: [ReadWriteMany],
          resources: { requests: { storage: 1Gi } },
        },
    }
  Pod/consumer: { pod: { volumes: [{ name: html, persistentVolumeClaim: { claimName: html } }] } }
expect: ["selector|label", hostpath]
