source: https://github.com/kubernetes/kubernetes/issues/89209
symptom: A rolling update never creates its new pod, and the old pod keeps running.
cause: The ResourceQuota allows one pod, which leaves no room for the surge pod.
objects:
  Deployment/web: {}
  ResourceQuota/team-cap: { spec: { hard: { pods: "1" } } }
steps:
  - Deployment/web: { container: { image: "registry.example.com/web:2" } }
expect: [team-cap, '[Ss]urge|maxUnavailable|Recreate|pods"? ?[=:] ?"?[12]\b|hard\.pods|\b(1|one) pod']
