registry: registry.example.com

edge:
  image: library/haproxy:2.6
  resources:
    requests: { cpu: 5m, memory: 16Mi }
    limits: { memory: 96Mi }

tracker:
  image: logistics/tracker:3.12.0
  currency: EUR
  auditStorage: 32Mi
  tariffs:
    domestic: 4.9
    europe: 12.5
  resources:
    requests: { cpu: 10m, memory: 24Mi }
    limits: { cpu: 500m, memory: 96Mi }

ledger:
  image: coreos/etcd:v3.4.23
  resources:
    requests: { cpu: 10m, memory: 32Mi }
    limits: { memory: 192Mi }

cache:
  image: library/memcached:1.6.18
  username: tracker
  password: example-only
  resources:
    requests: { cpu: 5m, memory: 8Mi }
    limits: { memory: 48Mi }

uptime:
  image: tools/curl:7.88.1
  paths:
    - /v1/shipments/PK1001
    - /v1/quotes/domestic
  resources:
    limits: { memory: 32Mi }
    requests: { memory: 8Mi }
