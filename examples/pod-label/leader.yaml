# Apply this beside the output of `democracy manifests --name app`.
apiVersion: v1
kind: Service
metadata: { name: app-leader }
spec:
  selector: { app.kubernetes.io/name: app, election: leader }
  ports: [{ port: 4040 }]
---
# This lets the pods change every pod of their namespace, so give them one of their own.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: app-label }
rules: [{ apiGroups: [""], resources: [pods], verbs: [list, patch] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: app-label }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: app-label }
subjects: [{ kind: ServiceAccount, name: app }]
