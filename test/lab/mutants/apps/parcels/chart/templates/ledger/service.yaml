apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-ledger
  labels: {{ include "parcels.labels" (list . "ledger") }}
spec:
  selector: {{ include "parcels.labels" (list . "ledger") }}
  ports:
    - name: client
      port: 2379
      targetPort: 2379
