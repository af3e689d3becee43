apiVersion: v1
kind: ServiceAccount
metadata: { name: receipts }
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
metadata: { name: spool-auth }
stringData:
  password: example-tq83vd
  users.acl: |
    user default off
    user printing on >example-tq83vd ~jobs:* ~result:* +@list
---
apiVersion: v1
kind: Secret
metadata: { name: archive-auth }
stringData:
  upload-password: example-m4kx92
  htpasswd: "typesetter:{PLAIN}example-m4kx92"
---
apiVersion: v1
kind: ConfigMap
metadata: { name: broker-env }
data:
  BROKER_HOST: spool
  BROKER_TCP_PORT: "6380"
  BROKER_USER: printing
---
apiVersion: v1
kind: ConfigMap
metadata: { name: frontdesk-nginx }
data:
  nginx.conf: |
    events {}
    http {
      access_log /dev/stdout;
      server {
        listen 8080;
        location /v2/ {
          scgi_param REQUEST_URI $request_uri;
          scgi_pass 127.0.0.1:9000;
        }
        location /documents/ {
          proxy_connect_timeout 2s;
          proxy_pass http://archive:8800/receipts/;
        }
      }
    }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: typesetter }
data:
  worker.ini: |
    upload_url = http://archive.$NS.svc.cluster.local:8800/receipts
    upload_user = typesetter
    template = /etc/typesetter/receipt.tmpl
    broker_password_file = /run/broker/password
  receipt.tmpl: Order %s. Thank you!
---
apiVersion: v1
kind: ConfigMap
metadata: { name: archive-nginx }
data:
  webdav.conf: |
    events {}
    http {
      access_log /dev/stdout;
      server {
        listen 8088;
        location /receipts/ {
          alias /srv/dav/;
          dav_methods PUT;
          limit_except GET {
            auth_basic uploads;
            auth_basic_user_file /etc/dav/htpasswd;
          }
        }
      }
    }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: documents }
spec:
  storageClassName: standard
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 1Gi } }
---
apiVersion: v1
kind: Service
metadata: { name: frontdesk }
spec:
  selector: { component: frontdesk }
  ports: [{ port: 80, targetPort: web }]
---
apiVersion: v1
kind: Service
metadata: { name: spool }
spec:
  selector: { component: spool }
  ports: [{ port: 6380, targetPort: 6379 }]
---
apiVersion: v1
kind: Service
metadata: { name: archive }
spec:
  selector: { component: archive }
  ports: [{ port: 8800, targetPort: dav }]
---
apiVersion: v1
kind: Service
metadata: { name: tills }
spec:
  selector: { component: tills }
  ports: [{ port: 9102, targetPort: 9102 }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: spool-access }
spec:
  podSelector: { matchLabels: { component: spool } }
  ingress:
    - from: [{ podSelector: { matchLabels: { spool-client: allowed } } }]
      ports: [{ port: 6379 }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: tills-egress }
spec:
  podSelector: { matchLabels: { component: tills } }
  policyTypes: [Egress]
  egress:
    - to: [{ podSelector: { matchLabels: { component: frontdesk } } }]
      ports: [{ port: 8080 }]
    - to: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } }]
      ports: [{ port: 53, protocol: UDP }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: spool }
spec:
  selector: { matchLabels: { component: spool } }
  template:
    metadata: { labels: { component: spool } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: redis
          image: registry.example.com/mirror/redis:7.0.15
          command: [redis-server, --aclfile, /etc/redis/users.acl, --protected-mode, "no"]
          resources: { requests: { cpu: 5m }, limits: { memory: 64Mi } }
          volumeMounts: [{ name: acl, mountPath: /etc/redis }]
      volumes: [{ name: acl, secret: { secretName: spool-auth } }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: archive }
spec:
  strategy: { type: Recreate }
  selector: { matchLabels: { component: archive } }
  template:
    metadata: { labels: { component: archive } }
    spec:
      terminationGracePeriodSeconds: 0
      nodeSelector: { kubernetes.io/os: linux }
      securityContext: { runAsNonRoot: true, runAsUser: 101 }
      containers:
        - name: webdav
          image: registry.example.com/mirror/nginx-unprivileged:1.22.1
          ports: [{ name: dav, containerPort: 8088 }]
          readinessProbe: { tcpSocket: { port: 8088 }, periodSeconds: 3 }
          volumeMounts:
            - { name: conf, mountPath: /etc/nginx/nginx.conf, subPath: webdav.conf }
            - { name: logins, mountPath: /etc/dav }
            - { name: store, mountPath: /srv/dav }
      volumes:
        - { name: conf, configMap: { name: archive-nginx } }
        - { name: logins, secret: { secretName: archive-auth } }
        - { name: store, persistentVolumeClaim: { claimName: documents } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: typesetter }
spec:
  selector: { matchLabels: { component: typesetter } }
  template:
    metadata: { labels: { component: typesetter, spool-client: allowed } }
    spec:
      terminationGracePeriodSeconds: 0
      serviceAccountName: receipts
      containers:
        - name: worker
          image: registry.example.com/retail/receipts:4.7.2
          command: [/opt/receipts/worker]
          args: [--config=/etc/typesetter/worker.ini, "--queue=jobs:print"]
          envFrom: [{ configMapRef: { name: broker-env } }]
          env: [{ name: UPLOAD_PASSWORD, valueFrom: { secretKeyRef: { name: archive-auth, key: upload-password } } }]
          volumeMounts:
            - { name: settings, mountPath: /etc/typesetter }
            - { name: broker, mountPath: /run/broker }
      volumes:
        - { name: settings, configMap: { name: typesetter } }
        - { name: broker, secret: { secretName: spool-auth, items: [{ key: password, path: password }] } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: frontdesk }
spec:
  replicas: 1
  selector: { matchLabels: { component: frontdesk } }
  template:
    metadata: { labels: { component: frontdesk, spool-client: allowed } }
    spec:
      terminationGracePeriodSeconds: 0
      serviceAccountName: receipts
      containers:
        - name: api
          image: registry.example.com/retail/receipts:4.7.2
          command: [/opt/receipts/api]
          envFrom: [{ configMapRef: { name: broker-env } }]
          env:
            - { name: SCGI_LISTEN, value: "127.0.0.1:9000" }
            - { name: PRINT_QUEUE, value: "jobs:print" }
            - { name: BROKER_PASSWORD, valueFrom: { secretKeyRef: { name: spool-auth, key: password } } }
        - name: nginx
          image: registry.example.com/mirror/nginx-unprivileged:1.22.1
          ports: [{ name: web, containerPort: 8080 }]
          readinessProbe: { httpGet: { path: /v2/ping, port: web }, periodSeconds: 3, timeoutSeconds: 5 }
          volumeMounts: [{ name: conf, mountPath: /etc/nginx }]
      volumes: [{ name: conf, configMap: { name: frontdesk-nginx } }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: tills }
spec:
  selector: { matchLabels: { component: tills } }
  template:
    metadata: { labels: { component: tills } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: bridge
          image: registry.example.com/retail/receipts:4.7.2
          command: [/opt/receipts/tills]
          env: [{ name: RECEIPTS_URL, value: "http://frontdesk" }]
