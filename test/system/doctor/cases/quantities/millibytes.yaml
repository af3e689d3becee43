source: https://github.com/openshift/openshift-docs/pull/4023
symptom: A container is killed as it starts.
cause: Its memory limit is 512m, which is half a byte.
objects:
  Deployment/api: { container: { resources: { limits: { memory: 512m } } }, sim: { oom: "true" } }
expect: [512Mi]
