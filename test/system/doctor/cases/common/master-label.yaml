source: https://github.com/dell/csm/issues/319
symptom: A storage driver's controller stays Pending on a newer cluster.
cause: Its nodeSelector uses the label node-role.kubernetes.io/master, which node-role.kubernetes.io/control-plane has replaced.
nodes:
  - { name: node-a, labels: { node-role.kubernetes.io/control-plane: "" } }
  - { name: node-b }
objects:
  Deployment/driver: { pod: { nodeSelector: { node-role.kubernetes.io/master: "" } } }
expect: ['node-role\.kubernetes\.io/master', "[Ss]elect|label"]
