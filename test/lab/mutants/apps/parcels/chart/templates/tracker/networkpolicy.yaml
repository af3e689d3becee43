apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-edge-to-tracker
spec:
  podSelector:
    matchLabels: {{ include "parcels.labels" (list . "tracker") }}
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ include "parcels.labels" (list . "edge") }}
      ports:
        - protocol: TCP
          port: 9000
