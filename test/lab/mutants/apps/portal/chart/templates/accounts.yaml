apiVersion: v1
kind: ConfigMap
metadata: { name: accounts-config }
data:
  nginx.conf: |
    daemon off;
    error_log stderr;
    events {}
    http {
      access_log /dev/stdout;
      server {
        listen 8443 ssl;
        ssl_certificate /tls/tls.crt;
        ssl_certificate_key /tls/tls.key;
        ssl_client_certificate /tls/ca.crt;
        ssl_verify_client on;
        root /config;
      }
    }
  index.html: <h1>Account overview</h1>
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: gateway-egress }
spec:
  podSelector: { matchLabels: { app.kubernetes.io/name: gateway } }
  policyTypes: [Egress]
  egress:
    - to: [{ podSelector: { matchLabels: { app.kubernetes.io/name: accounts } } }]
      ports: [{ port: 8443 }]
    - to: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } }]
      ports: [{ port: 53, protocol: UDP }]
---
apiVersion: v1
kind: Service
metadata: { name: portal-accounts }
spec:
  selector: { app.kubernetes.io/name: accounts }
  ports: [{ port: 443, targetPort: https }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: portal-accounts }
spec:
  replicas: {{ .Values.replicas }}
  selector: { matchLabels: { app.kubernetes.io/name: accounts } }
  template:
    metadata: { labels: { app.kubernetes.io/name: accounts } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: nginx
          image: {{ .Values.image }}
          command: [nginx, -c, /config/nginx.conf]
          ports: [{ name: https, containerPort: 8443 }]
          readinessProbe: { tcpSocket: { port: 8443 }, periodSeconds: 2 }
          resources: { limits: { memory: 32Mi } }
          volumeMounts:
            - { name: config, mountPath: /config }
            - { name: tls, mountPath: /tls }
      volumes:
        - { name: config, configMap: { name: accounts-config } }
        - { name: tls, secret: { secretName: accounts-tls } }
