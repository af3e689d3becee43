apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-cache
  labels: {{ include "parcels.labels" (list . "cache") }}
spec:
  clusterIP: None
  selector: {{ include "parcels.labels" (list . "cache") }}
  ports:
    - name: memcache
      port: 11211
      targetPort: memcache
