apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: upstreams.example.com
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Upstream, plural: upstreams }
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {} # without this, each write of the status raises the generation
      additionalPrinterColumns:
        - { name: Ready, type: boolean, jsonPath: .status.ready }
        - { name: Message, type: string, jsonPath: .status.message }
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [service]
              properties:
                service: { type: string, maxLength: 63, pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$" }
            status:
              type: object
              properties:
                ready: { type: boolean }
                message: { type: string }
                observedGeneration: { type: integer, format: int64 }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: upstreams
---
# The election has a Role of its own, from `democracy manifests`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: upstreams
rules:
  - apiGroups: [example.com]
    resources: [upstreams]
    verbs: [get, list, watch, patch] # patch is for the finalizer
  - apiGroups: [example.com]
    resources: [upstreams/status]
    verbs: [patch]
  - apiGroups: [""]
    resources: [services]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [upstreams]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: upstreams
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: upstreams
subjects:
  - kind: ServiceAccount
    name: app
