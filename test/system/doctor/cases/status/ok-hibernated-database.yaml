source: https://github.com/cloudnative-pg/cloudnative-pg
symptom: A database is not ready.
cause: It hibernates.
objects:
  Widget/db:
    status: { conditions: [{ type: Ready, status: "False" }, { type: cnpg.io/hibernation, status: "True", reason: Hibernated }] }
expect: healthy
