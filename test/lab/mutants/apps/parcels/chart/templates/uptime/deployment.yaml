apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-uptime
  labels: {{ include "parcels.labels" (list . "uptime") }}
spec:
  replicas: 1
  selector:
    matchLabels: {{ include "parcels.labels" (list . "uptime") }}
  template:
    metadata:
      labels: {{ include "parcels.labels" (list . "uptime") }}
    spec:
      terminationGracePeriodSeconds: 0
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
      containers:
        - name: check
          image: {{ .Values.registry }}/{{ .Values.uptime.image }}
          command: [sh, /scripts/check.sh]
          env:
            - name: BASE_URL
              value: https://{{ .Release.Name }}-edge
          resources: {{- toYaml .Values.uptime.resources | nindent 12 }}
          volumeMounts:
            - name: scripts
              mountPath: /scripts
            - name: trust
              mountPath: /trust
      volumes:
        - name: scripts
          configMap:
            name: {{ .Release.Name }}-uptime
        - name: trust
          secret:
            secretName: {{ .Release.Name }}-edge-cert
            items:
              - key: ca.crt
                path: ca.crt
