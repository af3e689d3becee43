source: https://github.com/hjacobs/kube-downscaler/issues/100
symptom: A CronJob creates no Jobs after it is resumed.
cause: startingDeadlineSeconds is 0, so every start is too late.
objects:
  CronJob/report: { spec: { schedule: "*/2 * * * *", startingDeadlineSeconds: 0 } }
expect: [startingDeadlineSeconds]
