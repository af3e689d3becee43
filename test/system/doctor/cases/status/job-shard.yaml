source: https://kubernetes.io/docs/concepts/workloads/controllers/job/
symptom: A part of the data is missing.
cause: One of two parallel Jobs failed.
objects:
  Job/shard-1: { sim: { exit-after: 1s, exit-code: "1" }, spec: { backoffLimit: 0 } }
  Job/shard-2: { sim: { exit-after: 5s } }
expect: ["shard-1 has failed"]
