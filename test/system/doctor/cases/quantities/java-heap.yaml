source: https://github.com/confluentinc/cp-helm-charts/issues/323
symptom: A Java container is OOMKilled soon after it starts.
cause: Its heap setting does not fit its memory limit.
objects:
  Deployment/connect:
    { container: { env: [{ name: HEAP_OPTS, value: -Xmx2G }], resources: { limits: { memory: 256Mi } } }, sim: { oom: "true" } }
expect: [Xmx2G, 256Mi]
