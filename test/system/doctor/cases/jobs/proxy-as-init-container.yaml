source: https://github.com/GoogleCloudPlatform/cloud-sql-proxy/issues/1789
symptom: A Job's pod stays in Init.
cause: A proxy is an init container without restartPolicy Always.
objects:
  Job/migrate:
    {
      pod: { initContainers: [{ name: proxy, image: cloud-sql-proxy }] },
      sim:
        {
          proxy.exit-after: 24h,
          proxy.logs: "Listening on 127.0.0.1:5432\nThe proxy has started successfully and is ready for new connections!",
        },
    }
expect: [proxy, restartPolicy]
