apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aescbc: {keys: [{name: key1, secret: dGVzdCBrZXkgZm9yIGFlc2NiYywgbm90IHNlY3JldC4=}]}
- resources: [configmaps]
  providers:
  - secretbox: {keys: [{name: "box:2", secret: dGVzdCBrZXksIHNlY3JldGJveCwgbm90IHNlY3JldC4=}]}
- resources: [namespaces]
  providers:
  - identity: {}
- resources: ["*.scheduling.k8s.io"]
  providers:
  - aescbc: {keys: [{name: key1, secret: YSBzaG9ydCB0ZXN0IGtleQ==}]}
- resources: ["*.*"]
  providers:
  - aesgcm: {keys: [{name: key3, secret: dGVzdCBrZXkgZm9yIGFlc2djbSwgbm90IHNlY3JldC4=}]}
