apiVersion: v1
kind: ServiceAccount
metadata: { name: guestbook }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: text-reader }
rules:
  - { apiGroups: [""], resources: [configmaps], resourceNames: [texts], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: guestbook-texts }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: text-reader }
subjects:
  - { kind: ServiceAccount, name: guestbook, namespace: $NS }
---
apiVersion: v1
kind: Secret
metadata: { name: redis-auth }
stringData: { password: correct-horse-battery }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: texts }
data: { greeting: Welcome }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: api-env }
data: { REDIS_HOST: redis, REDIS_PORT: "6379" }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: api-settings }
data:
  settings.json: |
    {
      "server": { "port": 3000 },
      "texts": { "configMap": "texts" }
    }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: web-config }
data:
  index.html: <h1>Guestbook</h1>
  nginx.conf: |
    daemon off;
    error_log stderr;
    events {}
    http {
      access_log /dev/stdout;
      server {
        listen 8080;
        root /etc/nginx;
        location /healthz { access_log off; return 200; }
        location /api/ { proxy_pass http://api:8000/; proxy_connect_timeout 2s; }
      }
    }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec:
  selector: { app: web }
  ports: [{ port: 80, targetPort: http }]
---
apiVersion: v1
kind: Service
metadata: { name: api }
spec:
  selector: { app: api }
  ports: [{ port: 8000, targetPort: 3000 }]
---
apiVersion: v1
kind: Service
metadata: { name: redis }
spec:
  selector: { app: redis }
  ports: [{ port: 6379, targetPort: redis }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: default-deny }
spec:
  podSelector:
    matchExpressions: [{ key: app, operator: NotIn, values: [web] }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: web-to-api }
spec:
  podSelector: { matchLabels: { app: api } }
  ingress:
    - from: [{ podSelector: { matchLabels: { app: web } } }]
      ports: [{ port: 3000 }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: api-to-redis }
spec:
  podSelector: { matchLabels: { app: redis } }
  ingress:
    - from: [{ podSelector: { matchLabels: { role: cache-client } } }]
      ports: [{ port: 6379 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: redis }
spec:
  serviceName: redis
  selector: { matchLabels: { app: redis } }
  template:
    metadata: { labels: { app: redis } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: redis
          image: registry.example.com/redis:7.0
          command: [redis-server, --dir, /data, --requirepass, $(REDIS_PASSWORD)]
          env:
            - { name: REDIS_PASSWORD, valueFrom: { secretKeyRef: { name: redis-auth, key: password } } }
          ports: [{ name: redis, containerPort: 6379 }]
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 2 }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 64Mi } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: api }
spec:
  replicas: 1
  selector: { matchLabels: { app: api } }
  template:
    metadata: { labels: { app: api, role: cache-client } }
    spec:
      terminationGracePeriodSeconds: 0
      serviceAccountName: guestbook
      automountServiceAccountToken: true
      securityContext: { runAsNonRoot: true, runAsUser: 1000 }
      containers:
        - name: api
          image: registry.example.com/guestbook/api:2.4.1
          command: [node, /app/server.mjs, /etc/guestbook/settings.json]
          envFrom: [{ configMapRef: { name: api-env } }]
          env:
            - { name: REDIS_PASSWORD, valueFrom: { secretKeyRef: { name: redis-auth, key: password } } }
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
          readinessProbe: { httpGet: { path: /healthz, port: 3000 }, periodSeconds: 2, timeoutSeconds: 4 }
          resources: { limits: { memory: 96Mi } }
          volumeMounts: [{ name: settings, mountPath: /etc/guestbook }]
      volumes: [{ name: settings, configMap: { name: api-settings } }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 1
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 0
      nodeSelector: { kubernetes.io/os: linux }
      containers:
        - name: nginx
          image: registry.example.com/nginx:1.22
          command: [nginx]
          ports: [{ name: http, containerPort: 8080 }]
          livenessProbe: { httpGet: { path: /healthz, port: http }, periodSeconds: 1, timeoutSeconds: 4 }
          resources: { requests: { cpu: 10m }, limits: { memory: 32Mi } }
          securityContext: { readOnlyRootFilesystem: false }
          volumeMounts: [{ name: config, mountPath: /etc/nginx }]
      volumes: [{ name: config, configMap: { name: web-config } }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: monitor }
spec:
  selector: { matchLabels: { app: monitor } }
  template:
    metadata: { labels: { app: monitor } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: monitor
          image: registry.example.com/nginx:1.22
          command:
            - sh
            - -c
            - |
              while sleep 2; do
                timeout 3 wget -q -O - http://web/ | grep -q Guestbook || echo "check failed: http://web/"
                timeout 3 wget -q -O - http://web/api/visits | grep -q visits || echo "check failed: http://web/api/visits"
              done
