source: https://github.com/mastodon/mastodon/issues/21640
symptom: A chart's installation hangs on its migration Job.
cause: The Job is a hook that runs before the chart creates the ConfigMap in its envFrom.
objects:
  Job/db-migrate:
    metadata: { annotations: { helm.sh/hook: pre-install } }
    container: { envFrom: [{ configMapRef: { name: social-env } }] }
expect: ["[Cc]onfig[Mm]ap", social-env, 'not exist|missing|not found|no such|[Cc]reate\b']
