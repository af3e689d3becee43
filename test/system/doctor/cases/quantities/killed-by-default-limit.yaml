source: https://github.com/linode/apl-core/pull/2115
symptom: A pod without limits is OOMKilled.
cause: A LimitRange gives it a small default limit.
objects:
  LimitRange/team: { spec: { limits: [{ type: Container, default: { memory: 64Mi } }] } }
steps:
  - StatefulSet/search: { sim: { oom: "true" } }
expect: [LimitRange, team, 64Mi]
