source: https://github.com/kubernetes/kubernetes/issues/68352
symptom: The pods cannot resolve each other.
cause: The governing Service has a cluster IP.
objects:
  Service/nginx: { spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  StatefulSet/web:
    {
      spec: { serviceName: nginx, replicas: 2 },
      sim: { exit-code: "1", logs: "java.net.UnknownHostException: web-1.nginx.$NS.svc.cluster.local" },
    }
expect: [nginx, headless|clusterIP]
