source: https://kubernetes.io/docs/concepts/workloads/controllers/job/
symptom: A Job has failed.
cause: It succeeded under a new name.
objects:
  Job/migrate-41: { sim: { exit-after: 1s, exit-code: "1" }, spec: { backoffLimit: 0 } }
steps:
  - Job/migrate-42: { sim: { exit-after: 5s } }
expect: healthy
