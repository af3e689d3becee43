source: https://github.com/kubernetes/kubernetes/issues/44815
symptom: A container cannot find its entrypoint.
cause: A ConfigMap is mounted over the directory that holds it.
objects:
  ConfigMap/settings: { data: { settings.json: "{}" } }
  Deployment/app:
    container: { command: [/app/app.sh], volumeMounts: [{ name: settings, mountPath: /app }] }
    pod: { volumes: [{ name: settings, configMap: { name: settings } }] }
    sim:
      {
        exit-code: "128",
        message: 'failed to create containerd task: OCI runtime create failed: runc create failed: unable to start container process: exec: "/app/app.sh": stat /app/app.sh: no such file or directory: unknown',
      }
expect: [subPath, /app]
