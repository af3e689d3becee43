source: https://github.com/kubernetes/kubernetes/issues/45825
symptom: A CronJob creates no Jobs.
cause: It is suspended on purpose.
objects:
  CronJob/report: { spec: { schedule: "* * * * *", suspend: true } }
expect: healthy
