# Permissions for elections in Lease objects (docs/stores/kubernetes.md). Apply them in the application's namespace:
#
#   kubectl apply -f rights.yaml
#
# Everyone with the standard role 'edit' has them, too, and can change the leader.
apiVersion: v1
kind: ServiceAccount
metadata: { name: payments }
---
# For nodes, and for operators who change elections: handover, pause, drain, prefer, priority, repair.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: primacy-node }
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create, patch]
---
# For people and programs that only read: status, watch, history, explain.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: primacy-reader }
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: payments-elections }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: primacy-node }
subjects:
  - { kind: ServiceAccount, name: payments }
# To add a person, use the name that 'kubectl auth whoami' prints:
#  - { kind: User, name: alice, apiGroup: rbac.authorization.k8s.io }
