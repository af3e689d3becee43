apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-cache
  labels: {{ include "parcels.labels" (list . "cache") }}
spec:
  strategy:
    type: Recreate
  replicas: 1
  selector:
    matchLabels: {{ include "parcels.labels" (list . "cache") }}
  template:
    metadata:
      labels: {{ include "parcels.labels" (list . "cache") }}
    spec:
      terminationGracePeriodSeconds: 0
      securityContext:
        runAsNonRoot: true
        runAsUser: 11211
      automountServiceAccountToken: false
      containers:
        - name: memcached
          image: {{ .Values.registry }}/{{ .Values.cache.image }}
          command: [memcached]
          args: [--port=11211, --memory-limit=16, --threads=1, --conn-limit=128, --auth-file=/auth/users]
          ports:
            - name: memcache
              containerPort: 11211
          readinessProbe:
            tcpSocket:
              port: memcache
            periodSeconds: 2
          resources: {{- toYaml .Values.cache.resources | nindent 12 }}
          securityContext:
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: auth
              mountPath: /auth
      volumes:
        - name: auth
          secret:
            secretName: {{ .Release.Name }}-cache-auth
            items:
              - key: authfile
                path: users
