# HAProxy terminates TLS for a PHP service, which keeps shipments in etcd and quotes in memcached. A monitor sends steady traffic.
operators: [cert-manager]
images:
  registry.example.com/library/haproxy:2.6:
    programs: [haproxy]
    command: [haproxy, -db, -f, /usr/local/etc/haproxy/haproxy.cfg]
  registry.example.com/library/memcached:1.6.18:
    programs: [memcached]
  registry.example.com/coreos/etcd:v3.4.23:
    programs: [etcd]
    command: [etcd]
  registry.example.com/tools/curl:7.88.1:
    programs: [curl]
  registry.example.com/logistics/tracker:3.12.0:
    programs: [php]
    files: { /srv/tracker: src, /usr/share/zoneinfo/UTC: /usr/share/zoneinfo/UTC }
requests:
  - { service: "https:parcels-edge:443", path: /v1/shipments/PK1001, expect: '"status":"in transit"' }
  - { service: "https:parcels-edge:443", path: /v1/quotes/domestic, expect: '"price":4\.9,"currency":"EUR"' }
