source: https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/
symptom: A CronJob has many active Jobs and no finished one.
cause: Its runs overlap on purpose, and it keeps no history.
objects:
  CronJob/crawl: { spec: { schedule: "* * * * *", successfulJobsHistoryLimit: 0 }, sim: { exit-after: 7m30s } }
expect: healthy
