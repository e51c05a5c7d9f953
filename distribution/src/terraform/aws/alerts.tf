# One topic gets the alerts of the nodes, and those that no node can send.

resource "aws_sns_topic" "alerts" {
  # With a fixed name, SNS would return an existing topic, whose policy the module would then overwrite.
  name_prefix = "${var.name}-alerts-"
}

locals {
  topic_arn = aws_sns_topic.alerts.arn
  alert_command = join(" ", [
    "aws sns publish --region ${local.region} --topic-arn ${local.topic_arn}",
    "--subject \"${var.name}: $ALERT_TOPIC alert $ALERT_STATUS\" --message \"$ALERT_JSON\"",
  ])
}

resource "aws_sns_topic_policy" "alerts" {
  arn = local.topic_arn
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      # EventBridge supports no condition here.
      { Sid = "Events", Effect = "Allow", Action = "sns:Publish", Resource = local.topic_arn, Principal = { Service = "events.amazonaws.com" } },
      {
        Sid       = "Alarms"
        Effect    = "Allow"
        Action    = "sns:Publish"
        Resource  = local.topic_arn
        Principal = { Service = "cloudwatch.amazonaws.com" }
        Condition = { StringEquals = { "aws:SourceAccount" = data.aws_caller_identity.current.account_id } }
      },
    ]
  })
}

resource "aws_cloudwatch_event_rule" "failures" {
  name_prefix = "${var.name}-"
  event_pattern = jsonencode({
    source      = ["aws.autoscaling"]
    detail-type = ["EC2 Instance Launch Unsuccessful", "EC2 Auto Scaling Instance Refresh Failed"]
    detail      = { AutoScalingGroupName = [var.name] }
  })
}

resource "aws_cloudwatch_event_target" "failures" {
  rule = aws_cloudwatch_event_rule.failures.name
  arn  = aws_sns_topic_policy.alerts.arn
}

resource "aws_cloudwatch_metric_alarm" "members" {
  # The reference to the group delays the alarm until the cluster serves.
  alarm_name          = "${aws_autoscaling_group.this.name}-too-few-healthy-members"
  alarm_description   = "Fewer than three etcd members are healthy. Run \"sudo e2d status\" on a node."
  namespace           = "AWS/NetworkELB"
  metric_name         = "HealthyHostCount"
  dimensions          = { LoadBalancer = aws_lb.this.arn_suffix, TargetGroup = aws_lb_target_group.etcd.arn_suffix }
  statistic           = "Maximum"
  comparison_operator = "LessThanThreshold"
  threshold           = 3
  period              = 60
  evaluation_periods  = 3
  # A load balancer without targets reports nothing.
  treat_missing_data = "breaching"
  alarm_actions      = [local.topic_arn]
  ok_actions         = [local.topic_arn]
}
