source: https://github.com/kubernetes/kubernetes/issues/135797
symptom: Pods are not spread.
cause: The constraint has no labelSelector, so it counts no pod.
objects:
  Deployment/app:
    {
      spec: { replicas: 2 },
      pod: { topologySpreadConstraints: [{ maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule }] },
    }
expect: [labelSelector]
