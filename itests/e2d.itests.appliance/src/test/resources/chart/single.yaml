size: 1
tls: {enabled: false}
storage: {className: "-"}
# Helm takes a key without a value as the wish to remove the default.
config:
resources:
affinity:
commonLabels:
podLabels:
podAnnotations:
