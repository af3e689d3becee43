source: https://github.com/ManageIQ/manageiq-pods/pull/581
symptom: No traffic reaches the web server.
cause: The selector has the key service, and the pods have name.
objects:
  Deployment/httpd: { labels: { app: suite, name: httpd }, container: { ports: [{ containerPort: 8080 }] } }
  Service/httpd: { spec: { selector: { service: httpd }, ports: [{ port: 8080 }] } }
expect: [service=httpd]
