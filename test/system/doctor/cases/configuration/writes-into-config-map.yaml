source: https://github.com/helm/charts/issues/5438
symptom: A database crashes while it changes the owner of its configuration.
cause: That directory is a ConfigMap volume.
objects:
  ConfigMap/settings: {}
  Deployment/couch:
    container: { volumeMounts: [{ name: settings, mountPath: /opt/etc/default.d }] }
    pod: { volumes: [{ name: settings, configMap: { name: settings } }] }
    sim: { exit-code: "1", logs: "chown: changing ownership of '/opt/etc/default.d': Read-only file system" }
expect: [ConfigMap, always read-only]
