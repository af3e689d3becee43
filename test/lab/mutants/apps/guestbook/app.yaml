# nginx in front of a Node.js API, which counts visits in Redis and reads its greeting from the Kubernetes API.
images:
  registry.example.com/nginx:1.22:
    programs: [nginx]
    directories: [/var/log/nginx, /var/lib/nginx, /run]
  registry.example.com/redis:7.0:
    programs: [redis-server]
  registry.example.com/guestbook/api:2.4.1:
    programs: [node]
    files: { /app/server.mjs: server.mjs }
requests:
  - { service: "web:80", path: /, expect: Guestbook }
  - { service: "web:80", path: /api/visits, expect: '"greeting":".+","visits":\d+' }
