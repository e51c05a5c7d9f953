apiVersion: v2
name: etcd
description: Plain etcds with the names, paths and settings that a release of Bitnami's chart has.
version: 1.0.0
