apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-ledger
  labels: {{ include "parcels.labels" (list . "ledger") }}
spec:
  serviceName: {{ .Release.Name }}-ledger
  replicas: 1
  selector:
    matchLabels: {{ include "parcels.labels" (list . "ledger") }}
  template:
    metadata:
      labels: {{ include "parcels.labels" (list . "ledger") }}
    spec:
      terminationGracePeriodSeconds: 0
      securityContext:
        runAsUser: 1001
        fsGroup: 1001
      containers:
        - name: etcd
          image: {{ .Values.registry }}/{{ .Values.ledger.image }}
          command: [etcd]
          args:
            - --data-dir=/var/lib/etcd/data
            - --listen-client-urls=https://0.0.0.0:2379
            - --advertise-client-urls=https://{{ include "parcels.host" (list . "ledger") }}:2379
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --logger=zap
          env:
            - name: ETCD_CERT_FILE
              value: /etc/etcd/pki/tls.crt
            - name: ETCD_KEY_FILE
              value: /etc/etcd/pki/tls.key
            - name: ETCD_TRUSTED_CA_FILE
              value: /etc/etcd/pki/ca.crt
            - name: ETCD_CLIENT_CERT_AUTH
              value: "true"
          ports:
            - name: client
              containerPort: 2379
            - name: metrics
              containerPort: 2381
          readinessProbe:
            httpGet:
              path: /health
              port: 2381
            periodSeconds: 2
            timeoutSeconds: 3
          resources: {{- toYaml .Values.ledger.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/etcd
            - name: pki
              mountPath: /etc/etcd/pki
      volumes:
        - name: pki
          secret:
            secretName: {{ .Release.Name }}-ledger-cert
        # etcd preallocates 128 MB, and a lab keeps the files of deleted PersistentVolumes.
        - name: data
          emptyDir: {}
