source: https://github.com/kubernetes/kubernetes/issues/119775
symptom: A CronJob has stopped running.
cause: A ResourceQuota allows no more Jobs.
objects:
  ResourceQuota/team: { spec: { hard: { count/jobs.batch: "0" } } }
  CronJob/refresh: { spec: { schedule: "*/5 * * * *" } }
expect: ["CronJob .*refresh cannot create Jobs", "team", "0 of 0 used"]
