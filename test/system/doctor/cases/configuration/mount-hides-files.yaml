source: https://github.com/giantswarm/happa/pull/185
symptom: nginx cannot find mime.types.
cause: A ConfigMap is mounted over /etc/nginx.
objects:
  ConfigMap/nginx: { data: { nginx.conf: "http { include mime.types; }" } }
  Deployment/web:
    {
      container: { volumeMounts: [{ name: conf, mountPath: /etc/nginx }] },
      pod: { volumes: [{ name: conf, configMap: { name: nginx } }] },
      sim:
        {
          exit-code: "1",
          logs: 'nginx: [emerg] open() "/etc/nginx/mime.types" failed (2: No such file or directory) in /etc/nginx/nginx.conf:1',
        },
    }
expect: [subPath, /etc/nginx]
