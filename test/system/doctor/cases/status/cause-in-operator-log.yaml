source: https://github.com/zalando/postgres-operator
symptom: A database stays in Creating.
cause: Its operator rejects the version.
objects:
  Widget/db: { status: { phase: Creating } }
  Deployment/widget-operator:
    sim:
      logs: |
        level=warning msg="cannot sync $NS/db: unknown version"
        level=info msg="synced $NS/db-2"
expect: ["^Widget [^|]*unknown version"]
