apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-tracker
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-discovery
rules:
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}-tracker-discovery
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ .Release.Name }}-discovery
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}-tracker
    namespace: {{ .Release.Namespace }}
