source: https://github.com/PrivateBin/helm-chart/issues/60
symptom: A pod no longer starts after a chart upgrade.
cause: The root file system became read-only, and /run has no volume.
objects:
  Deployment/bin:
    container: { securityContext: { readOnlyRootFilesystem: true } }
    sim: { exit-code: "1", logs: "cp: can't create directory '/run/services': Read-only file system" }
expect: [readOnlyRootFilesystem, /run/services]
