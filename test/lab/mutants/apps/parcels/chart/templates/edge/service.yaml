apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-edge
  labels: {{ include "parcels.labels" (list . "edge") }}
spec:
  selector: {{ include "parcels.labels" (list . "edge") }}
  ports:
    - name: https
      port: 443
      targetPort: https
