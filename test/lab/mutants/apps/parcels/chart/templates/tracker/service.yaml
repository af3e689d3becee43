apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-tracker
  labels: {{ include "parcels.labels" (list . "tracker") }}
spec:
  selector: {{ include "parcels.labels" (list . "tracker") }}
  ports:
    - name: http
      port: 80
      targetPort: web
