apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-tracker
  labels: {{ include "parcels.labels" (list . "tracker") }}
spec:
  replicas: 1
  selector:
    matchLabels: {{ include "parcels.labels" (list . "tracker") }}
  template:
    metadata:
      labels: {{ include "parcels.labels" (list . "tracker") }}
    spec:
      terminationGracePeriodSeconds: 0
      serviceAccountName: {{ .Release.Name }}-tracker
      initContainers:
        - name: seed
          image: {{ .Values.registry }}/{{ .Values.tracker.image }}
          command: [php, /srv/tracker/seed.php]
          envFrom:
            - configMapRef:
                name: {{ .Release.Name }}-tracker-env
          volumeMounts:
            - name: reference-data
              mountPath: /etc/tracker
            - name: ledger-tls
              mountPath: /run/ledger-tls
      containers:
        - name: php
          image: {{ .Values.registry }}/{{ .Values.tracker.image }}
          workingDir: /srv/tracker
          command: [php]
          args: [-S, "0.0.0.0:9000", index.php]
          envFrom:
            - configMapRef:
                name: {{ .Release.Name }}-tracker-env
          env:
            - name: PHP_CLI_SERVER_WORKERS
              value: "3"
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: MEMCACHED_USERNAME
              value: {{ .Values.cache.username }}
            - name: MEMCACHED_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: {{ .Release.Name }}-cache-auth
                  key: password
          ports:
            - name: web
              containerPort: 9000
          readinessProbe:
            httpGet:
              path: /ping
              port: web
            periodSeconds: 2
            timeoutSeconds: 3
          livenessProbe:
            tcpSocket:
              port: web
            periodSeconds: 3
          resources: {{- toYaml .Values.tracker.resources | nindent 12 }}
          volumeMounts:
            - name: reference-data
              mountPath: /etc/tracker
            - name: ledger-tls
              mountPath: /run/ledger-tls
            - name: audit
              mountPath: /var/log/tracker
      volumes:
        - name: audit
          persistentVolumeClaim:
            claimName: {{ .Release.Name }}-audit
        - name: reference-data
          configMap:
            name: {{ .Release.Name }}-reference-data
        - name: ledger-tls
          secret:
            secretName: {{ .Release.Name }}-tracker-cert
