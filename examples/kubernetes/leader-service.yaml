# A Service that reaches only the leader (docs/stores/kubernetes.md). All pods stay ready, so rollouts do not hang.
#
#   kubectl apply -f rights.yaml -f leader-service.yaml
#
# sidecar.yaml uses it. For an application with Spring Boot, add this to the container:
#
#   env:
#     - { name: PRIMACY_ELECTION_KUBERNETES_ENDPOINTSLICE, value: payments-leader }
#     - { name: PRIMACY_ELECTION_KUBERNETES_ENDPOINTELECTION, value: payments }
#     - name: PRIMACY_ELECTION_KUBERNETES_PODIP
#       valueFrom: { fieldRef: { fieldPath: status.podIP } }
apiVersion: v1
kind: Service
metadata: { name: payments-leader }
spec:
  # There is no selector, because Kubernetes would then add every pod.
  ports:
    - { name: http, port: 80 }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: payments-leader
  labels:
    kubernetes.io/service-name: payments-leader
    endpointslice.kubernetes.io/managed-by: primacy.io
addressType: IPv4
# The name must match the Service's port, and the number must match the container's port.
ports:
  - { name: http, port: 8080 }
# The leader writes the endpoints. If this file listed them, applying it again would remove the leader.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: payments-leader }
rules:
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    resourceNames: [payments-leader]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: payments-leader }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: payments-leader }
subjects:
  - { kind: ServiceAccount, name: payments }
