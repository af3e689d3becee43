apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-tracker-to-cache
spec:
  podSelector:
    matchLabels: {{ include "parcels.labels" (list . "cache") }}
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ include "parcels.labels" (list . "tracker") }}
      ports:
        - protocol: TCP
          port: 11211
