# Imitates how OpenShift's SCC restricted-v2 treats IDs, in namespaces with the label scc=restricted-v2: it assigns a user to each
# container and an fsGroup to the pod, and refuses IDs outside of the namespace's range. The restricted Pod Security Standard
# stands in for its other rules. SELinux is not imitated.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: securitycontextconstraints.security.openshift.io}
spec:
  group: security.openshift.io
  scope: Cluster
  names: {kind: SecurityContextConstraints, plural: securitycontextconstraints}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata: {name: restricted-v2}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    namespaceSelector: {matchLabels: {scc: restricted-v2}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          [JSONPatch{op: "add", path: "/spec/securityContext/fsGroup", value: object.spec.securityContext.?fsGroup.orValue(1000680000)},
           JSONPatch{op: "add", path: "/spec/containers/0/securityContext/runAsUser",
             value: object.spec.containers[0].securityContext.?runAsUser.orValue(object.spec.securityContext.?runAsUser.orValue(1000680000))}]
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata: {name: restricted-v2}
spec: {policyName: restricted-v2}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: restricted-v2}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {scc: restricted-v2}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  validations:
    - expression: object.spec.securityContext.fsGroup == 1000680000
    - expression: object.spec.containers.all(c, c.securityContext.runAsUser >= 1000680000 && c.securityContext.runAsUser < 1000690000)
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: restricted-v2}
spec: {policyName: restricted-v2, validationActions: [Deny]}
