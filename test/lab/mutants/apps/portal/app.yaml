# A Helm release of two nginx tiers. They use mutual TLS, with certificates from a private CA that cert-manager runs.
operators: [cert-manager]
images:
  registry.example.com/nginx:1.22:
    programs: [nginx]
    directories: [/var/log/nginx, /var/lib/nginx, /run]
requests:
  - { service: "portal-gateway:80", path: /, expect: Account overview }
