apiVersion: apps/v1
kind: Deployment
metadata: { name: dep-lb }
spec:
  selector: { matchLabels: { role: lb } }
  template:
    metadata: { labels: { role: lb } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: haproxy
          image: {{ .Values.registry }}/lb:2.6-r4
          env:
            - { name: BOARDS_UPSTREAM, value: "dep-boardd:80" }
          ports: [{ name: tls, containerPort: 9443 }]
          readinessProbe:
            httpGet: { path: /lb-up, port: tls, scheme: HTTPS }
            periodSeconds: 2
          resources: { requests: { cpu: 5m }, limits: { memory: 96Mi } }
          volumeMounts:
            - { name: cfg, mountPath: /etc/haproxy }
            - { name: pem, mountPath: /etc/ssl/lb }
      volumes:
        - { name: cfg, configMap: { name: dep-lb-cfg } }
        - name: pem
          secret:
            secretName: dep-site-pem
            items:
              - { key: tls.crt, path: site.pem }
              - { key: tls.key, path: site.pem.key }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: dep-boardd }
spec:
  selector: { matchLabels: { role: boardd } }
  template:
    metadata: { labels: { role: boardd } }
    spec:
      terminationGracePeriodSeconds: 0
      securityContext: { runAsUser: 33 }
      initContainers:
        - name: sort-sailings
          image: {{ .Values.registry }}/boardd:0.9.3
          command: [sort, -o, /out/timetable.txt, /in/sailings.txt]
          volumeMounts:
            - { name: content, mountPath: /in }
            - { name: sorted, mountPath: /out }
      containers:
        - name: httpd
          image: {{ .Values.registry }}/boardd:0.9.3
          command: [httpd, -f, -v, -p, "8081", -h, /var/www]
          envFrom: [{ configMapRef: { name: dep-boardd-env } }]
          env:
            - name: REDISCLI_AUTH
              valueFrom: { secretKeyRef: { name: dep-kv-auth, key: requirepass } }
          readinessProbe:
            httpGet: { path: /notices/today.txt, port: 8081 }
            periodSeconds: 2
          resources: { requests: { cpu: 5m }, limits: { memory: 48Mi } }
          volumeMounts:
            - { name: sorted, mountPath: /run/board }
            - { name: content, mountPath: /var/www/notices/today.txt, subPath: notice.txt }
      volumes:
        - { name: content, configMap: { name: dep-content } }
        - { name: sorted, emptyDir: {} }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: dep-kv }
spec:
  selector: { matchLabels: { role: kv } }
  template:
    metadata: { labels: { role: kv } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: redis
          image: {{ .Values.registry }}/redis:7.0-r1
          command: [redis-server, --requirepass, $(KV_PASS), --save, ""]
          env:
            - name: KV_PASS
              valueFrom: { secretKeyRef: { name: dep-kv-auth, key: requirepass } }
          livenessProbe:
            tcpSocket: { port: 6379 }
            periodSeconds: 3
          resources: { requests: { cpu: 5m }, limits: { memory: 64Mi } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: dep-kiosk-sim }
spec:
  selector: { matchLabels: { role: kiosk } }
  template:
    metadata: { labels: { role: kiosk } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: poll
          image: {{ .Values.registry }}/kiosk-sim:5
          command:
            - sh
            - -c
            - |
              while sleep 2; do
                for url in https://dep-lb/cgi-bin/board https://dep-lb/notices/today.txt; do
                  error=$(curl -fsSk -m 3 -o /dev/null "$url" 2>&1) || echo "$error ($url)"
                done
              done
