apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-public-https
spec:
  podSelector:
    matchLabels: {{ include "parcels.labels" (list . "edge") }}
  ingress:
    - ports:
        - protocol: TCP
          port: 8443
