source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/
symptom: A ready web application shows a database error and logs nothing.
cause: DB_HOST is mysql-service, and the Service is named mysql.
objects:
  Deployment/mysql: { container: { ports: [{ containerPort: 3306 }] } }
  Service/mysql: { spec: { selector: { app: mysql }, ports: [{ port: 3306 }] } }
  Deployment/web: { container: { env: [{ name: DB_HOST, value: mysql-service }] } }
expect: [DB_HOST, mysql-service, use mysql]
