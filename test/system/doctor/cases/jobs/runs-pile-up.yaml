source: https://github.com/wmde/wikidata-mismatch-finder/pull/306
symptom: The number of Jobs grows without end.
cause: Runs hang, and concurrencyPolicy allows new ones.
objects:
  CronJob/import: { spec: { schedule: "* * * * *" }, sim: { exit-after: 99h } }
expect: [concurrencyPolicy, pile up]
