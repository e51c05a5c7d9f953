# shellcheck shell=bash
# MinIO servers on loopback. Their administrator's keys are in the environment, and no other credentials are found.

# A script may have sourced nodes.sh through another library.
[ -n "${block_lock:-}" ] || . "$(dirname "${BASH_SOURCE[0]}")/nodes.sh"
require curl
minio=$("$top/.ci/fetch" minio 2025.01.20) || skip 'MinIO cannot be installed'
export AWS_ACCESS_KEY_ID=administrator AWS_SECRET_ACCESS_KEY=administrator AWS_REGION=us-east-1 AWS_EC2_METADATA_DISABLED=true
export AWS_SHARED_CREDENTIALS_FILE=$work/credentials AWS_CONFIG_FILE=$work/aws-config
unset AWS_SESSION_TOKEN AWS_PROFILE E2D_AWS_ACCESS_KEY E2D_AWS_SECRET_KEY

# Each folder of the directory is a bucket.
start_minio() { # URL, directory, further flags
  HOME=$work MINIO_ROOT_USER=$AWS_ACCESS_KEY_ID MINIO_ROOT_PASSWORD=$AWS_SECRET_ACCESS_KEY MINIO_UPDATE=off MINIO_BROWSER=off \
    MINIO_PROMETHEUS_AUTH_TYPE=public "$minio/minio" server --quiet --address "${1#*//}" "${@:3}" "$2" >>"$work/minio.log" 2>&1 &
  pids+=($!)
  await 'MinIO answers' http --insecure "$1/minio/health/cluster"
}

# Sends signed requests with the credentials of the environment.
signed() { # arguments of curl
  http --aws-sigv4 "aws:amz:$AWS_REGION:s3" -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    ${AWS_SESSION_TOKEN:+-H "x-amz-security-token: $AWS_SESSION_TOKEN"} "$@"
}
