# shellcheck shell=bash
# The steps of itests/checks/aws-module. They run in its namespaces and in its directory.

module=$top/distribution/src/terraform/aws

explain() {
  local log
  for log in "$work"/{tofu,appliance*}.log; do echo "== $log" && grep -v e2d-etcd-log "$log" | tail -n 30; done
}

# prepare_account links e2d to the sources.
block() { top=$work/e2d nth_block start/aws.md "$1" "$2"; } # language, number

quietly() { "$@" >tofu.log 2>&1 </dev/null; } # command

# Lets aws and OpenTofu reach moto as the owner of the account.
use_account() {
  export AWS_ENDPOINT_URL=http://127.0.0.1:5000 AWS_ACCESS_KEY_ID=only-a-test AWS_SECRET_ACCESS_KEY=only-a-test AWS_REGION=us-east-1 \
    AWS_DEFAULT_REGION=us-east-1 AWS_EC2_METADATA_DISABLED=true
}

prepare_tools() {
  mkdir bin
  ln -s "$TOFU" bin/tofu
  ln -s "$home/bin/e2d" bin/
  ln -s "$DEB" .
  # Debian 12's aws does not know AWS_ENDPOINT_URL yet, and needs a slash after the address of the metadata.
  # alerts.command inherits neither variable, so the addresses of the player are written here.
  install /dev/stdin bin/aws <<END
#!/bin/sh
export AWS_EC2_METADATA_SERVICE_ENDPOINT=http://$hub:8001/
exec /usr/bin/aws --endpoint-url "\${AWS_ENDPOINT_URL:-http://$hub:8000}" "\$@"
END
  PATH=$work/bin:$PATH
  use_account
  export AWS_PAGER='' CHECKPOINT_DISABLE=1 TF_CLI_ARGS=-no-color TF_INPUT=0
  # The provider puts the account before the host of S3 Control.
  export AWS_ENDPOINT_URL_S3_CONTROL=http://localhost:5000
  echo "127.0.0.1 localhost 123456789012.localhost $HOSTNAME" >hosts
  mount --bind hosts /etc/hosts
  jq -n '[["amd64", "x86_64", "1"], ["arm64", "arm64", "2"]] | map({ami_id: "ami-\(.[2])", name: "debian-13-\(.[0])-20260101-1",
    architecture: .[1], owner_id: "136693071363", public: true, root_device_type: "ebs", root_device_name: "/dev/xvda"})' >images.json
  start_moto env MOTO_AMIS_PATH=images.json "$moto/python" "$helpers/serve-moto.py"
}

make_package() { # name, more lines for its control file
  mkdir -p "$1/DEBIAN"
  printf 'Package: %s\nVersion: 1\nArchitecture: all\nMaintainer: nobody\nDescription: a stand-in\n%s' "$1" "${2:-}" >"$1/DEBIAN/control"
  dpkg-deb -b "$1" "$1.deb" >/dev/null
}

# The agent and e2d need a package from the image's mirror. It is empty, because this machine has a Java.
prepare_agent() {
  mkdir -p mirror amazon-ssm-agent/usr/lib/systemd/system
  printf '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n' \
    >amazon-ssm-agent/usr/lib/systemd/system/amazon-ssm-agent.service
  make_package amazon-ssm-agent $'Depends: openjdk-25-jre-headless\n'
  make_package openjdk-25-jre-headless
  mv openjdk-25-jre-headless.deb mirror/
  (cd mirror && dpkg-deb -f ./*.deb && echo "Filename: ./openjdk-25-jre-headless.deb" && stat -c 'Size: %s' ./*.deb &&
    sha256sum ./*.deb | sed 's/ .*//; s/^/SHA256: /') >Packages
  mv Packages mirror/
  aws s3 mb "s3://amazon-ssm-$AWS_REGION" >/dev/null
  aws s3 cp --quiet --acl public-read amazon-ssm-agent.deb "s3://amazon-ssm-$AWS_REGION/latest/debian_$(dpkg --print-architecture)/"
}

subnet() { # VPC, zone, network
  aws ec2 create-subnet --vpc-id "$1" --availability-zone "$AWS_REGION$2" --cidr-block "$3" --query Subnet.SubnetId --output text
}

prepare_account() { # directory of the sources
  say 'the account, and the authority'
  vpc=$(aws ec2 create-vpc --cidr-block 10.0.0.0/16 --query Vpc.VpcId --output text)
  a=$(subnet "$vpc" a 10.0.11.0/24) b=$(subnet "$vpc" b 10.0.12.0/24) c=$(subnet "$vpc" c 10.0.13.0/24)
  prepare_agent
  ln -s "$1" e2d
  block sh 1 | bash -eo pipefail >/dev/null || fail 'the first commands of the manual'
  package=$(echo e2d_*.deb)
  block hcl 1 | sed "s/vpc-…/$vpc/; s/subnet-a…/$a/; s/subnet-b…/$b/; s/subnet-c…/$c/; s,e2d/distribution/target/.*deb,$package,
    s/eu-central-1/$AWS_REGION/" >main.tf
  bucket=$(sed -n 's/^ *bucket *= "\(.*\)"/\1/p' main.tf)
  echo 'output "all" { value = module.etcd }' >all.tf

  # The program looks for a provider in a folder that has the name of its registry, which it tells itself.
  local folder
  folder=plugins/$(tofu -chdir="$module" providers | sed -n 's/.*provider\[\(.*\)\].*/\1/p')
  mkdir -p "${folder%/*}"
  cp -Rs "$PROVIDER"/plugins/*/hashicorp/aws "$folder"
  export TF_CLI_ARGS_init=-plugin-dir=$work/plugins TF_CLI_ARGS_apply=-auto-approve TF_CLI_ARGS_destroy=-auto-approve
}

check_sources() {
  say 'format and validity'
  quietly tofu fmt -check -diff "$module" main.tf || fail 'the module or the example is not formatted'
  if ! quietly tofu validate || grep -q Warning tofu.log; then fail 'tofu validate'; fi
}

# Plans the example with other arguments, and leaves the plan in the file "plan".
plan_with() { # arguments of the module
  printf 'module "etcd" {\n%s\n}\n' "$1" >main_override.tf
  local status=0
  quietly tofu plan -out=plan || status=$?
  rm main_override.tf
  return "$status"
}

refuses() { # arguments of the module, messages
  local message
  ! plan_with "$1" || fail "the module takes $1"
  for message in "${@:2}"; do tr -s ' \n' ' ' <tofu.log | grep -qF -- "$message" || fail "the module does not say: $message"; done
}

check_bad_input() {
  say 'bad input'
  cat shop.crt shop.key >with-key.pem
  refuses "name = \"internal-etcd\"
    subnet_ids = [\"$a\", \"$b\"]
    package = \"missing_amd64.deb\"
    authority_secret = \"-----BEGIN CERTIFICATE-----\"
    bucket = \"s3://backups\"
    folder = \"packages\"
    keep_versions_days = 0
    client_cidrs = [\"10.0.0.1\"]
    monitoring_cidrs = [\"everybody\"]
    client_certificates = [\"with-key.pem\"]
    spares = -1
    volume_gib = 8
    settings = \"zone: a\"" \
    'The name must have' 'at least three zones' 'must be an existing file' 'the name of the secret' 'The name of the bucket' \
    'The folder must' 'Old versions must' 'the client networks' 'the monitoring networks' 'number of spares' 'The volume must' \
    'The settings must' 'without a private key'
  refuses "vpc_id = \"vpc-1\"
    subnet_ids = [\"$a\", \"$b\", \"$(subnet "$vpc" a 10.0.14.0/24)\"]" \
    "they are in ${AWS_REGION}a, ${AWS_REGION}b, ${AWS_REGION}a" 'All subnets must belong to vpc-1'
  local other=(ami-2 m6g.large)
  [[ $package == *_amd64.deb ]] || other=(ami-1 m6i.large)
  refuses "image_id = \"${other[0]}\"
    instance_type = \"${other[1]}\"
    settings = { dataDir = \"/data\", snapshot = { encryption = false } }" \
    'but the image is for' "the type ${other[1]} cannot run" 'Remove dataDir, snapshot.encryption from the settings'
}

apply() {
  say 'apply'
  block sh 2 >commands
  quietly bash -e commands || fail 'the commands of the manual that apply the module'
  grep '^Apply complete' tofu.log
  tofu output -json all | jq 'map_values({value: .})' >outputs.json
}

holds() { # what, condition for jq, arguments of aws
  aws "${@:3}" >answer.json || fail "aws ${*:3}"
  jq -e "$2" answer.json >/dev/null || fail "it is not true that $1: $(cat answer.json)"
  echo "$1"
}

check_resources() {
  say 'what moto has got'
  holds 'the group has three instances, three zones, and the health check EC2' '.AutoScalingGroups[0] |
    .DesiredCapacity == 3 and (.AvailabilityZones | length) == 3 and .HealthCheckType == "EC2" and (.TargetGroupARNs | length) == 1' \
    autoscaling describe-auto-scaling-groups
  holds 'the load balancer is internal' '.LoadBalancers | map(.Scheme) == ["internal"]' elbv2 describe-load-balancers
  holds 'only the clients get in from outside, and only HTTPS and DNS lead out' '[.SecurityGroups[] |
    (.IpPermissions[] | "in \(.FromPort) \(.IpRanges[].CidrIp)"), (.IpPermissionsEgress[] | "out \(.FromPort) \(.IpRanges[].CidrIp)")] |
    unique == ["in 2379 10.0.0.0/16", "out 443 0.0.0.0/0", "out 53 0.0.0.0/0"]' \
    ec2 describe-security-groups --filters 'Name=group-name,Values=etcd-*'
  holds 'the bucket has versions' '.Status == "Enabled"' s3api get-bucket-versioning --bucket "$bucket"
  holds 'only old versions, expired delete markers and incomplete uploads are removed' '.Rules |
    (.[1:] | map([.Filter.Prefix, .NoncurrentVersionExpiration.NoncurrentDays, .Expiration.Days])) ==
    [["backups/etcd.snapshot.standby/heartbeat", 1, null], ["backups/etcd.snapshot.history/recorder-", 1, null]] and (.[0] |
    .NoncurrentVersionExpiration == {NoncurrentDays: 30} and .Expiration == {ExpiredObjectDeleteMarker: true} and
    .AbortIncompleteMultipartUpload.DaysAfterInitiation == 1)' s3api get-bucket-lifecycle-configuration --bucket "$bucket"
}

queue() { aws sqs create-queue --queue-name "$1" >/dev/null && echo "arn:aws:sqs:$AWS_REGION:123456789012:$1"; } # name

check_alerts() {
  say 'alerts'
  local rule
  local -x topic
  topic=$(jq -r .alerts_topic_arn.value outputs.json)
  # has_alert reads this queue.
  aws sns subscribe --topic-arn "$topic" --protocol sqs --notification-endpoint "$(queue alerts)" --attributes RawMessageDelivery=true >/dev/null
  holds 'EventBridge and CloudWatch may publish' '.Attributes.Policy | fromjson | [.Statement[] | select(.Resource == env.topic) |
    .Principal.Service] | sort == ["cloudwatch.amazonaws.com", "events.amazonaws.com"]' sns get-topic-attributes --topic-arn "$topic"
  holds 'an alarm reports fewer than three healthy members' '.MetricAlarms[0] | .AlarmActions == [env.topic] and .Threshold == 3 and
    .TreatMissingData == "breaching" and ([.Dimensions[].Value | split("/")[1]] == ["etcd", "etcd"])' cloudwatch describe-alarms
  rule=$(aws events list-rules --query 'Rules[0].Name' --output text)
  holds 'events go to the topic' '[.Targets[].Arn] == [env.topic]' events list-targets-by-rule --rule "$rule"

  # moto delivers no events to a topic, so a queue takes its place for a moment.
  jq .Targets answer.json >targets.json
  aws events put-targets --rule "$rule" --targets "Id=$(jq -r '.[0].Id' targets.json),Arn=$(queue events)" >/dev/null
  aws events put-events --entries "$(jq -n '[{Source: "aws.autoscaling", Detail: ({AutoScalingGroupName: ("etcd", "other")} | tojson),
    DetailType: ("EC2 Instance Launch " + ("Successful", "Unsuccessful"), "EC2 Auto Scaling Instance Refresh Failed")}]')" >/dev/null
  aws events put-targets --rule "$rule" --targets file://targets.json >/dev/null
  holds 'only the failed launches and refreshes of this group are reported' '[.Messages[].Body | fromjson |
    "\(.detail.AutoScalingGroupName) \(."detail-type" | split(" ")[-1])"] | sort == ["etcd Failed", "etcd Unsuccessful"]' \
    sqs receive-message --queue-url "$AWS_ENDPOINT_URL/123456789012/events" --max-number-of-messages 10
}

# Applies the plan for other arguments, and lists what it does in the file "changes".
apply_with() { # arguments of the module
  plan_with "$1" || fail 'tofu plan'
  list_changes
  quietly tofu apply plan || fail 'tofu apply'
  grep '^Apply complete' tofu.log
}

list_changes() {
  tofu show -json plan >plan.json
  jq -r '.resource_changes[] | select(.change.actions != ["no-op"]) | "\(.type) \(.change.actions | join(","))"' plan.json >changes
}

check_earlier_module() {
  prepare_account "$EARLIER/source"
  apply
  say "this module over the last release's state, with the same inputs"
  ln -sfn "$top" e2d
  # OpenTofu has recorded where the link led.
  rm -r .terraform/modules
  quietly tofu init || fail 'tofu init'
  apply_with ''
  ! grep delete changes || fail 'these resources are replaced or deleted'
  check_resources
}

check_rollback() {
  say 'another package, and what a rollback needs'
  local key=packages/e2d_${package##*_} version
  # The upgrade from the last release causes a refresh only if the launch template has changed.
  rm -f refreshes
  echo later >"later_${package##*_}"
  apply_with "package = \"later_${package##*_}\""
  version=$(aws s3api list-object-versions --bucket "$bucket" --prefix "$key" --query 'Versions[1].VersionId' --output text)
  aws s3api get-object --bucket "$bucket" --key "$key" --version-id "$version" previous.deb >/dev/null
  cmp previous.deb "$package" || fail 'the bucket has not kept the previous package'
  # Debian 12's aws is older than MaxHealthyPercentage, so it gets the API's description from moto's botocore.
  mkdir models
  cp -R "$("$moto/python" -c 'import botocore; print(botocore.BOTOCORE_ROOT)')/data/autoscaling" models/
  find models -type f ! -name service-2.json -delete
  block sh 3 | AWS_DATA_PATH=$PWD/models bash -e >/dev/null || fail "the manual's command for an instance refresh"
  jq -se 'length == 2 and all(.Preferences | .MinHealthyPercentage == 100 and .MaxHealthyPercentage == 100 and .InstanceWarmup == 300 and
    (.SkipMatching | not))' refreshes >/dev/null || fail "these are not two refreshes that launch first: $(cat refreshes)"
  echo "The bucket has the previous package, and the manual's refresh has the preferences of the module."
}

check_upgrade() {
  say 'the plan for another package and other inputs'
  echo later >"later_${package##*_}"
  aws secretsmanager create-secret --name with-own-key --secret-string nothing --kms-key-id alias/own >/dev/null
  plan_with "package = \"later_${package##*_}\"
    authority_secret = \"with-own-key\"
    session_manager = false
    settings = { etcd = { flags = { auto-compaction-retention = \"2h\" } }, snapshot = { drillInterval = \"12h\" },
      alerts = { command = \"own\" } }" || fail 'tofu plan'
  list_changes
  [ "$(grep delete changes)" = 'aws_s3_object create,delete' ] || fail "more than the package is replaced: $(cat changes)"
  jq -e '.resource_changes[] | select(.type == "aws_iam_role_policy") | .change.after.policy | test("kms:Decrypt") and (test("ssm") | not)' \
    plan.json >/dev/null || fail 'the rights do not follow the inputs'
  jq -e '.resource_changes[] | select(.type == "aws_autoscaling_group") | .change |
    .after_unknown.launch_template[0].version and .after.instance_refresh[0].strategy == "Rolling"' plan.json >/dev/null ||
    fail 'the plan starts no instance refresh'
  jq -r '.resource_changes[] | select(.type == "aws_launch_template") | .change.after.user_data | @base64d' plan.json >later-user-data
  [ "$(grep -cE '"drillInterval": "12h"|"interval": "auto"|"encryption": true|"auto-compaction-retention": "2h"' later-user-data)" = 4 ] ||
    fail "the settings are not merged: $(cat later-user-data)"
  grep -qF '"command": "own"' later-user-data || fail "the module overrides the user's alerts.command"
  echo 'It replaces only the package, and gives the group a new version of the launch template.'
}

check_secrecy() { # files
  local lines
  lines=$(grep -v '^-----' pki/ca.key | grep '.\{32\}')
  # The state has the user data in Base64, and the player has decoded what moto got.
  ! grep -lF -e "$lines" -e 'PRIVATE KEY-----' "$@" || fail "these files have the authority's key"
  say "the authority's key is not in $*"
}

check_destroy() {
  say 'destroy'
  versions() { aws s3api list-object-versions --bucket "$bucket" --prefix backups/ --query 'Versions[].[Key,VersionId]' --output text | sort; }
  versions >before
  ! quietly tofu destroy || fail 'the bucket is gone'
  if ! grep -q BucketNotEmpty tofu.log || [ "$(grep -c '^Error' tofu.log)" != 1 ]; then fail 'tofu destroy fails for another reason'; fi
  [ "$(tofu state list | grep -v '\.data\.')" = module.etcd.aws_s3_bucket.this ] || fail "more than the bucket is left: $(tofu state list)"
  versions | cmp before - || fail 'tofu destroy has changed the backups'
  echo "Only the bucket is left, with all $(wc -l <before) versions of the backups."
}
