# The volume is static, because the node image of the peer has no provisioner.
apiVersion: v1
kind: PersistentVolume
metadata: { name: postgres }
spec:
  storageClassName: static
  capacity: { storage: 10Gi }
  accessModes: [ReadWriteOnce]
  hostPath: { path: /var/lib/postgres, type: DirectoryOrCreate }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: postgres }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: postgres }
spec:
  selector:
    matchLabels: { app: postgres }
  template:
    metadata:
      labels: { app: postgres }
    spec:
      serviceAccountName: postgres
      containers:
        - name: postgres
          image: localhost/stack-postgres:1
          imagePullPolicy: Never
          env: [{ name: PGUSER, value: postgres }]
          readinessProbe: { exec: { command: [pg_isready] }, periodSeconds: 1 }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { storageClassName: static, accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: site-operator }
spec:
  selector:
    matchLabels: { app: site-operator }
  template:
    metadata:
      labels: { app: site-operator }
    spec:
      serviceAccountName: site-operator
      containers:
        - name: operator
          image: localhost/stack-operator:1
          imagePullPolicy: Never
          readinessProbe: { tcpSocket: { port: 9443 }, periodSeconds: 1 }
          volumeMounts: [{ name: tls, mountPath: /tls }]
      volumes: [{ name: tls, secret: { secretName: site-operator } }]
---
apiVersion: v1
kind: Service
metadata: { name: site-operator }
spec:
  selector: { app: site-operator }
  ports: [{ port: 443, targetPort: 9443 }]
