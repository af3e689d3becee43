apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-tracker-to-ledger
spec:
  podSelector:
    matchLabels: {{ include "parcels.labels" (list . "ledger") }}
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ include "parcels.labels" (list . "tracker") }}
      ports:
        - protocol: TCP
          port: 2379
