source: https://github.com/pulumi/pulumi-kubernetes/issues/1066
symptom: An update never finishes.
cause: The strategy OnDelete replaces no pod.
objects:
  Service/vault: { spec: { clusterIP: None, selector: { app: vault } } }
  StatefulSet/vault: { spec: { serviceName: vault, replicas: 2, updateStrategy: { type: OnDelete } } }
steps:
  - StatefulSet/vault: { spec: { serviceName: vault, replicas: 2, updateStrategy: { type: OnDelete } }, container: { image: "vault:2" } }
expect: [OnDelete]
