apiVersion: v1
kind: Service
metadata: { name: dep-lb }
spec:
  selector: { role: lb }
  ports: [{ port: 443, targetPort: tls }]
---
apiVersion: v1
kind: Service
metadata: { name: dep-boardd }
spec:
  selector: { role: boardd }
  ports: [{ port: 80, targetPort: 8081 }]
---
apiVersion: v1
kind: Service
metadata: { name: dep-kv }
spec:
  selector: { role: kv }
  ports: [{ port: 6379 }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: dep-kv-clients }
spec:
  podSelector: { matchLabels: { role: kv } }
  ingress:
    - from: [{ podSelector: { matchLabels: { role: boardd } } }]
      ports: [{ port: 6379 }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: dep-boardd-clients }
spec:
  podSelector: { matchLabels: { role: boardd } }
  ingress:
    - from: [{ podSelector: { matchLabels: { role: lb } } }]
      ports: [{ port: 8081 }]
