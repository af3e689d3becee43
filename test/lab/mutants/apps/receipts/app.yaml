# Prints the receipts of a shop. An SCGI service behind nginx queues jobs in Redis, and a worker stores the documents on a WebDAV server.
# The tills send steady traffic.
images:
  registry.example.com/mirror/nginx-unprivileged:1.22.1:
    programs: [nginx]
    directories: [/var/log/nginx, /var/lib/nginx, /run]
    command: [nginx, -g, daemon off;]
  registry.example.com/mirror/redis:7.0.15:
    programs: [redis-server]
    command: [redis-server]
  registry.example.com/retail/receipts:4.7.2:
    programs: [perl]
    files: { /opt/receipts: src }
requests:
  - { service: "frontdesk:80", path: "/v2/print?order=1001", expect: '"document":"1001\.txt"' }
  - { service: "frontdesk:80", path: /documents/1001.txt, expect: Order 1001 }
  - { service: "tills:9102", path: /last-sale, expect: printed }
