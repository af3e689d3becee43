source: https://github.com/zalando-incubator/kubernetes-on-aws/issues/278
symptom: A small pod fits on no node.
cause: Its CPU request has the suffix Mi instead of m.
objects:
  Deployment/api: { container: { resources: { requests: { cpu: 100Mi } } } }
expect: ['100m\b']
