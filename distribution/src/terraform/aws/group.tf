locals {
  instances     = 3 + var.spares
  processor     = { amd64 = "x86_64", arm64 = "arm64" }[local.architecture]
  instance_type = coalesce(var.instance_type, { amd64 = "m6i.large", arm64 = "m6g.large" }[local.architecture])
}

data "aws_ami" "node" {
  # This is Debian's account.
  owners             = var.image_id == null ? ["136693071363"] : null
  most_recent        = var.image_id == null
  include_deprecated = var.image_id != null
  filter {
    name   = var.image_id == null ? "name" : "image-id"
    values = [coalesce(var.image_id, "debian-13-${local.architecture}-*")]
  }
}

data "aws_ec2_instance_type" "node" {
  instance_type = local.instance_type
}

resource "aws_launch_template" "node" {
  name_prefix            = "${var.name}-"
  image_id               = data.aws_ami.node.id
  instance_type          = local.instance_type
  update_default_version = true
  user_data = base64encode(templatefile("${path.module}/user-data.sh", {
    region          = local.region
    architecture    = local.architecture
    session_manager = var.session_manager
    package_url     = "s3://${aws_s3_object.package.bucket}/${aws_s3_object.package.key}"
    package_sha256  = local.package_sha256
    secret_arn      = data.aws_secretsmanager_secret.authority.arn
    certificates    = join(" ", [for path in var.client_certificates : filebase64(path)])
    settings        = trimspace(yamlencode(local.settings))
  }))
  iam_instance_profile {
    arn = aws_iam_instance_profile.node.arn
  }
  network_interfaces {
    security_groups             = [aws_security_group.node.id]
    associate_public_ip_address = false
    delete_on_termination       = true
  }
  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }
  block_device_mappings {
    device_name = data.aws_ami.node.root_device_name
    ebs {
      volume_type           = "gp3"
      volume_size           = var.volume_gib
      encrypted             = true
      delete_on_termination = true
    }
  }
  lifecycle {
    precondition {
      condition     = data.aws_ami.node.architecture == local.processor
      error_message = "The package is for ${local.architecture}, but the image is for ${data.aws_ami.node.architecture}."
    }
    precondition {
      condition     = contains(data.aws_ec2_instance_type.node.supported_architectures, local.processor)
      error_message = "The package is for ${local.architecture}, which an instance of the type ${local.instance_type} cannot run."
    }
    precondition {
      condition     = length(local.overridden) == 0
      error_message = "Remove ${join(", ", local.overridden)} from the settings, because the module sets that itself."
    }
  }
}

resource "aws_autoscaling_group" "this" {
  name                = var.name
  vpc_zone_identifier = var.subnet_ids
  target_group_arns   = [aws_lb_target_group.etcd.arn]
  # The minimum lets one instance enter Standby without being replaced.
  min_size         = local.instances - 1
  desired_capacity = local.instances
  max_size         = local.instances + 1
  # The group retries a failed launch. An error would taint the group, and the next apply would replace the whole cluster.
  ignore_failed_scaling_activities = true
  wait_for_capacity_timeout        = "30m"
  min_elb_capacity                 = 3
  # With ELB, the group would terminate spares, and a survivor with the last copy of the data.
  health_check_type = "EC2"

  launch_template {
    id = aws_launch_template.node.id
    # $Latest would start no refresh.
    version = aws_launch_template.node.latest_version
  }

  # Nobody extends this hook until the user data has installed Java and started e2d.
  initial_lifecycle_hook {
    name                 = "e2d-launch"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_LAUNCHING"
    heartbeat_timeout    = 600
    default_result       = "ABANDON"
  }
  initial_lifecycle_hook {
    name                 = "e2d-terminate"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_TERMINATING"
    heartbeat_timeout    = 120
    default_result       = "CONTINUE"
  }

  # One new instance comes first, so a bad package or setting costs no member. The same as an instance_maintenance_policy would also
  # put off the termination of dead instances, for which a recovery waits.
  # auto_rollback would return to the new launch template, because the provider updates the group before it starts the refresh.
  instance_refresh {
    strategy = "Rolling"
    preferences {
      min_healthy_percentage = 100
      max_healthy_percentage = 100
      # The load balancer can take minutes to register an instance.
      instance_warmup = 300
    }
  }

  dynamic "tag" {
    for_each = merge(data.aws_default_tags.current.tags, { Name = var.name })
    content {
      key                 = tag.key
      value               = tag.value
      propagate_at_launch = true
    }
  }

  # The first node needs all of this, and on "destroy" the last one needs it to store its last writes.
  depends_on = [
    aws_cloudwatch_event_target.failures,
    aws_iam_role_policy.node,
    aws_lb_listener.etcd,
    aws_s3_bucket_lifecycle_configuration.this,
    aws_s3_bucket_public_access_block.this,
    aws_vpc_security_group_egress_rule.dns,
    aws_vpc_security_group_egress_rule.https,
    aws_vpc_security_group_egress_rule.path,
    aws_vpc_security_group_ingress_rule.path,
  ]

  lifecycle {
    # The provider would replace the whole group for a changed hook.
    ignore_changes = [initial_lifecycle_hook]
  }
}
