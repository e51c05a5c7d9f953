resource "aws_iam_role" "node" {
  # The names of roles hold for all regions, so this one gets a suffix.
  name_prefix = "${var.name}-"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
  })
}

resource "aws_iam_instance_profile" "node" {
  name = aws_iam_role.node.name
  role = aws_iam_role.node.name
}

resource "aws_iam_role_policy" "node" {
  name   = "e2d"
  role   = aws_iam_role.node.name
  policy = data.aws_iam_policy_document.node.json
}

locals {
  bucket_arn     = aws_s3_bucket.this.arn
  object_actions = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
  # "e2d doctor" reads the last two.
  bucket_actions = ["s3:ListBucket", "s3:ListBucketMultipartUploads", "s3:GetBucketVersioning", "s3:GetLifecycleConfiguration"]
  # The group's own ARN has a random part, and is known only after its first instances have needed their rights.
  group_arn = format("arn:%s:autoscaling:%s:%s:autoScalingGroup:*:autoScalingGroupName/%s",
  data.aws_partition.current.partition, local.region, data.aws_caller_identity.current.account_id, var.name)
}

data "aws_iam_policy_document" "node" {
  statement {
    sid       = "KeepBackups"
    actions   = local.object_actions
    resources = ["${local.bucket_arn}/${var.folder}/*"]
  }
  statement {
    sid       = "LookAtTheBucket"
    actions   = local.bucket_actions
    resources = [local.bucket_arn]
  }
  statement {
    sid       = "ReadThePackage"
    actions   = ["s3:GetObject"]
    resources = ["${local.bucket_arn}/packages/*"]
  }
  statement {
    sid       = "ReadTheAuthority"
    actions   = ["secretsmanager:GetSecretValue"]
    resources = [data.aws_secretsmanager_secret.authority.arn]
  }
  statement {
    sid = "FindTheOthers"
    actions = [
      "ec2:DescribeInstances", "autoscaling:DescribeAutoScalingGroups", "autoscaling:DescribeAutoScalingInstances",
      "autoscaling:DescribeLifecycleHooks",
    ]
    # AWS cannot limit these to a resource.
    resources = ["*"]
  }
  statement {
    sid       = "AnswerTheHooks"
    actions   = ["autoscaling:CompleteLifecycleAction", "autoscaling:RecordLifecycleActionHeartbeat"]
    resources = [local.group_arn]
  }
  statement {
    sid       = "SendAlerts"
    actions   = ["sns:Publish"]
    resources = [local.topic_arn]
  }

  # These two hold even if somebody gives the role a broad policy later.
  statement {
    sid         = "NeverTouchVersionsOrSettings"
    effect      = "Deny"
    not_actions = concat(local.object_actions, local.bucket_actions)
    resources   = [local.bucket_arn, "${local.bucket_arn}/*"]
  }
  statement {
    sid       = "NeverChangeThePackage"
    effect    = "Deny"
    actions   = ["s3:PutObject", "s3:DeleteObject"]
    resources = ["${local.bucket_arn}/packages/*"]
  }

  dynamic "statement" {
    for_each = compact([data.aws_secretsmanager_secret.authority.kms_key_id])
    content {
      sid     = "DecryptTheAuthority"
      actions = ["kms:Decrypt"]
      # The secret may name its key by an alias, which a policy does not take. The condition limits this instead.
      resources = ["*"]
      condition {
        test     = "StringEquals"
        variable = "kms:EncryptionContext:SecretARN"
        values   = [data.aws_secretsmanager_secret.authority.arn]
      }
    }
  }

  # Amazon's AmazonSSMManagedInstanceCore would also let a node read all parameters of the account.
  dynamic "statement" {
    for_each = var.session_manager ? [true] : []
    content {
      sid = "TakeSessions"
      actions = [
        "ssm:UpdateInstanceInformation", "ssmmessages:CreateControlChannel", "ssmmessages:CreateDataChannel",
        "ssmmessages:OpenControlChannel", "ssmmessages:OpenDataChannel",
      ]
      resources = ["*"]
    }
  }
}
