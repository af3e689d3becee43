source: https://github.com/sigstore/scaffolding/pull/520
symptom: A Job never completes.
cause: The database proxy keeps running. In this variant, it also blocks a CronJob.
objects:
  CronJob/dump:
    {
      spec: { schedule: "* * * * *", concurrencyPolicy: Forbid },
      pod: { containers: [{ name: main, image: dump }, { name: sql, image: proxy }] },
      sim: { sql.exit-after: 100h },
    }
expect: ['\bsql\b']
