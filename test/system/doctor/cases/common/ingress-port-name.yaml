source: https://github.com/helm/charts/pull/20245
symptom: An Ingress returns 503 although its pod is ready.
cause: The backend refers to the port http, and the Service's port is named http-redmine.
nodes: 1
objects:
  IngressClass/nginx: { spec: { controller: k8s.io/ingress-nginx } }
  Deployment/tracker: { container: { ports: [{ name: http, containerPort: 3000 }] } }
  Service/tracker: { spec: { selector: { app: tracker }, ports: [{ name: http-redmine, port: 80, targetPort: http }] } }
  Ingress/tracker:
    spec:
      ingressClassName: nginx
      rules:
        - host: tracker.example.com
          http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: tracker, port: { name: http } } } }] }
    status: { loadBalancer: { ingress: [{ ip: 192.0.2.10 }] } }
expect: ["[Ii]ngress", '\bhttp(?![-:.\w])|\bhttp[.:](\s|$)', 'http-redmine|\b80\b']
