image: registry.example.com/nginx:1.22
replicas: 1
