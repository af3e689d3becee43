source: https://github.com/kubernetes/kubernetes/issues/83642
symptom: A CronJob has not started a Job for many periods.
cause: One run hangs, and concurrencyPolicy is Forbid.
objects:
  CronJob/sync: { spec: { schedule: "* * * * *", concurrencyPolicy: Forbid }, sim: { exit-after: 99h } }
expect: [Forbid, activeDeadlineSeconds]
