apiVersion: v2
name: e2d
description: An etcd cluster that forms, heals, backs up and restores itself
type: application
version: 2.0.0-SNAPSHOT
appVersion: 2.0.0-SNAPSHOT
keywords: [etcd]
