source: https://github.com/kubernetes/autoscaler
symptom: A node is not ready, and a DaemonSet lacks a pod.
cause: The autoscaler has drained the node and stopped its host.
objects:
  Node/leaving: { spec: { taints: [{ key: ToBeDeletedByClusterAutoscaler, effect: NoSchedule }] } }
  DaemonSet/agent: { pod: { tolerations: [{ operator: Exists }] } }
nodes: 1
expect: healthy
