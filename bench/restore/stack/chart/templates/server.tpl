apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  selector:
    matchLabels: { app: {{ .Release.Name }} }
  template:
    metadata:
      labels: { app: {{ .Release.Name }} }
    spec:
      containers:
        - name: server
          image: {{ .Values.image }}
          imagePullPolicy: Never
          readinessProbe: { tcpSocket: { port: {{ .Values.port }} }, periodSeconds: 1 }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  selector: { app: {{ .Release.Name }} }
  ports: [{ port: {{ .Values.port }} }]
