apiVersion: v2
name: e2d
version: 0.0.1
