# An etcd cluster of three members in an auto scaling group. The manual's page is docs/start/aws.md.

terraform {
  required_version = ">= 1.6"
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "~> 6.0"
    }
  }
}

data "aws_partition" "current" {}

data "aws_region" "current" {}

data "aws_caller_identity" "current" {}

data "aws_default_tags" "current" {}

# This reads only the secret's description. aws_secretsmanager_secret_version would copy the key into the state.
data "aws_secretsmanager_secret" "authority" {
  name = var.authority_secret
}

locals {
  region       = data.aws_region.current.region
  architecture = endswith(var.package, "_arm64.deb") ? "arm64" : "amd64"
  backup_url   = "s3://${aws_s3_bucket.this.bucket}/${var.folder}/etcd.snapshot"

  own_settings = {
    apiVersion = "e2d.crit.sh/v1beta1"
    dataDir    = "/var/lib/e2d"
    cluster    = { size = 3 }
    discovery  = { type = "aws/autoscaling-group" }
    listen     = { web = "0.0.0.0:7981" }
    tls = {
      caCert      = "/etc/e2d/pki/ca.crt"
      caKey       = "/etc/e2d/pki/ca.key"
      serverNames = concat([aws_lb.this.dns_name], var.server_names)
    }
    snapshot = { file = local.backup_url, encryption = true }
  }
  default_settings = { snapshot = { interval = "auto", drillInterval = "24h", s3 = { region = local.region } } }

  alerts = merge({ command = local.alert_command }, try(var.settings.alerts, {}))

  # The sections are merged key by key, and the module's own keys win.
  settings = merge(var.settings, { alerts = local.alerts }, {
    for key, own in local.own_settings :
    key => try(merge(try(local.default_settings[key], {}), try(var.settings[key], {}), own), own)
  })
  overridden = flatten([
    for key, own in local.own_settings : try(
      formatlist("${key}.%s", setintersection(keys(own), keys(var.settings[key]))),
      can(var.settings[key]) ? [key] : [],
    )
  ])
}
