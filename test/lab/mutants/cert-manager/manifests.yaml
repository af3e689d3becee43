apiVersion: v1
kind: Namespace
metadata: { name: cert-manager }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: cert-manager, namespace: cert-manager }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: cert-manager }
rules:
  - { apiGroups: [cert-manager.io, acme.cert-manager.io], resources: ["*"], verbs: ["*"] }
  - { apiGroups: [""], resources: [secrets, events], verbs: ["*"] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: cert-manager }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cert-manager }
subjects: [{ kind: ServiceAccount, name: cert-manager, namespace: cert-manager }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: cert-manager, namespace: cert-manager, labels: { app.kubernetes.io/name: cert-manager } }
spec:
  selector: { matchLabels: { app.kubernetes.io/name: cert-manager } }
  template:
    metadata: { labels: { app.kubernetes.io/name: cert-manager } }
    spec:
      serviceAccountName: cert-manager
      containers:
        - { name: controller, image: "registry.example.com/cert-manager-controller:v1", command: [cert-manager] }
