source: https://github.com/sclorg/mysql-container/issues/274
symptom: Working servers log nothing but the clients that they lose or reject.
cause: Nothing is wrong.
objects:
  Deployment/mysql:
    sim:
      logs: |
        [Warning] Got an error reading communication packets
        [Warning] Got an error reading communication packets
        [Warning] Got an error reading communication packets
  Deployment/pg:
    container: { ports: [{ containerPort: 5432 }] }
    sim: { logs: 'FATAL:  password authentication failed for user "admin"' }
  Deployment/edge:
    sim:
      logs: |
        198.51.100.7 - - "GET /api/v1/secrets HTTP/1.1" 403 0
        198.51.100.7 - - "GET /api/v1/pods HTTP/1.1" 403 0
expect: healthy
