source: https://github.com/kubernetes/kubernetes/issues/135797
symptom: Pods stay Pending.
cause: The topologyKey in the report's example is not a label of any node.
objects:
  Deployment/app:
    {
      pod:
        {
          topologySpreadConstraints:
            [
              {
                maxSkew: 1,
                topologyKey: topology.kubernetes.io/hostname,
                whenUnsatisfiable: DoNotSchedule,
                labelSelector: { matchLabels: { app: app } },
              },
            ],
        },
    }
expect: [topology.kubernetes.io/hostname]
