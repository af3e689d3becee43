# Departure boards for a ferry terminal: HAProxy, a CGI script under BusyBox httpd, and Redis. A kiosk simulator sends steady traffic.
operators: [cert-manager]
images:
  registry.example.com/harbor-ops/lb:2.6-r4:
    programs: [haproxy]
    command: [haproxy, -db, -f, /etc/haproxy/haproxy.cfg]
  registry.example.com/harbor-ops/boardd:0.9.3:
    programs: [redis-cli]
    files: { /var/www: htdocs }
  registry.example.com/harbor-ops/redis:7.0-r1:
    programs: [redis-server]
  registry.example.com/harbor-ops/kiosk-sim:5:
    programs: [curl]
requests:
  - { service: "https:dep-lb:443", path: /cgi-bin/board, expect: 'North Pier\n07:15 Gull Island' }
  - { service: "https:dep-lb:443", path: /notices/today.txt, expect: Boarding closes }
