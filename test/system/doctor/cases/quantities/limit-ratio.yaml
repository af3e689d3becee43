source: https://github.com/tektoncd/pipeline/issues/4230
symptom: Pods are refused.
cause: The default limit is more than maxLimitRequestRatio times the request.
objects:
  LimitRange/house:
    { spec: { limits: [{ type: Container, default: { cpu: "1" }, defaultRequest: { cpu: 500m }, maxLimitRequestRatio: { cpu: "2" } }] } }
steps:
  - Deployment/task: { container: { resources: { requests: { cpu: 100m } } } }
expect: [house, "[rR]atio"]
