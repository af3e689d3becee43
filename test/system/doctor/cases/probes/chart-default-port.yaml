source: https://github.com/helm/helm/issues/10694
symptom: A pod never becomes ready.
cause: The chart probes port 80, and the application listens on 8080.
objects:
  Deployment/flex:
    {
      container: { ports: [{ name: http, containerPort: 80 }], readinessProbe: { httpGet: { port: http, path: / } } },
      sim: { ready-after: 24h, logs: "INFO TomcatWebServer : Tomcat started on port(s): 8080 (http) with context path ''" },
    }
expect: ['\b80\b', "8080"]
