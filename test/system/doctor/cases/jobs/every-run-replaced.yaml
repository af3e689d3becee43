source: https://github.com/kubernetes/kubernetes/issues/115335
symptom: A CronJob never completes a run.
cause: The report's Job takes 100 seconds, and is replaced every minute.
objects:
  CronJob/hello: { spec: { schedule: "* * * * *", concurrencyPolicy: Replace }, sim: { exit-after: 100s } }
expect: [Replace]
