apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-edge
  labels: {{ include "parcels.labels" (list . "edge") }}
spec:
  replicas: 1
  selector:
    matchLabels: {{ include "parcels.labels" (list . "edge") }}
  template:
    metadata:
      labels: {{ include "parcels.labels" (list . "edge") }}
    spec:
      terminationGracePeriodSeconds: 0
      securityContext:
        runAsNonRoot: true
        runAsUser: 99
      containers:
        - name: haproxy
          image: {{ .Values.registry }}/{{ .Values.edge.image }}
          env:
            - name: TRACKER_HOST
              value: {{ include "parcels.host" (list . "tracker") }}
            - name: TRACKER_PORT
              value: "80"
          ports:
            - name: https
              containerPort: 8443
            - name: health
              containerPort: 8404
          readinessProbe:
            httpGet:
              path: /alive
              port: health
            periodSeconds: 2
          resources: {{- toYaml .Values.edge.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: haproxy-cfg
              mountPath: /usr/local/etc/haproxy/haproxy.cfg
              subPath: haproxy.cfg
            - name: certs
              mountPath: /etc/haproxy/certs
              readOnly: true
      volumes:
        - name: haproxy-cfg
          configMap:
            name: {{ .Release.Name }}-haproxy
        - name: certs
          secret:
            secretName: {{ .Release.Name }}-edge-cert
