apiVersion: v1
kind: ConfigMap
metadata: { name: gateway-config }
data:
  nginx.conf: |
    daemon off;
    error_log stderr;
    events {}
    http {
      access_log /dev/stdout;
      server {
        listen 8080;
        location /healthz { access_log off; return 200; }
        location / {
          proxy_pass https://portal-accounts.{{ .Release.Namespace }}.svc:443;
          proxy_connect_timeout 2s;
          proxy_ssl_verify on;
          proxy_ssl_trusted_certificate /tls/ca.crt;
          proxy_ssl_certificate /tls/tls.crt;
          proxy_ssl_certificate_key /tls/tls.key;
        }
      }
    }
---
apiVersion: v1
kind: Service
metadata: { name: portal-gateway }
spec:
  selector: { app.kubernetes.io/name: gateway }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: portal-gateway }
spec:
  replicas: {{ .Values.replicas }}
  selector: { matchLabels: { app.kubernetes.io/name: gateway } }
  template:
    metadata: { labels: { app.kubernetes.io/name: gateway } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: nginx
          image: {{ .Values.image }}
          command: [nginx, -c, /config/nginx.conf]
          ports: [{ name: http, containerPort: 8080 }]
          readinessProbe: { httpGet: { path: /healthz, port: http }, periodSeconds: 2 }
          resources: { limits: { memory: 32Mi } }
          volumeMounts:
            - { name: config, mountPath: /config }
            - { name: tls, mountPath: /tls }
      volumes:
        - { name: config, configMap: { name: gateway-config } }
        - { name: tls, secret: { secretName: gateway-tls } }
