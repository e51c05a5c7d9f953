#!/bin/bash
# Makes a node of a new instance. The module fills in the names in braces. If this fails, the launch hook times out, and the group
# replaces the instance. Never add "set -x", because the output goes to the instance's console.
set -euo pipefail
export AWS_DEFAULT_REGION="${region}" DEBIAN_FRONTEND=noninteractive
cd "$(mktemp -d)"
trap 'rm -rf "$PWD"' EXIT

# A new role, bucket or route may not work at once.
retry() {
  for _ in {1..30}; do
    if "$@"; then return; fi
    sleep 5
  done
  echo "e2d: this has failed too often: $*" >&2
  return 1
}

apt_get() { apt-get --quiet --yes --no-install-recommends -o DPkg::Lock::Timeout=60 "$@"; }

# An image that has Java needs no mirror of Debian.
install_package() { apt_get install "$1" || { apt_get update && apt_get install "$1"; }; }

read_authority() {
  aws secretsmanager get-secret-value --secret-id "${secret_arn}" --query SecretString --output text >authority.pem
}

# The agent comes first, so that you can look into an instance on which the rest fails. A node also runs without it.
if "${session_manager}" && ! systemctl --quiet is-enabled amazon-ssm-agent 2>/dev/null; then
  {
    aws s3 cp --only-show-errors --no-sign-request "s3://amazon-ssm-${region}/latest/debian_${architecture}/amazon-ssm-agent.deb" . &&
      install_package ./amazon-ssm-agent.deb && systemctl enable --now amazon-ssm-agent
  } || echo 'e2d: the agent of Session Manager cannot be installed, so this node runs without it' >&2
fi

retry aws s3 cp --only-show-errors "${package_url}" e2d.deb
echo "${package_sha256}  e2d.deb" | sha256sum --check
retry install_package ./e2d.deb

retry read_authority
sed -n '/^-----BEGIN CERTIFICATE/,/^-----END/p' authority.pem >ca.crt
sed -n '/^-----BEGIN .*PRIVATE KEY/,/^-----END/p' authority.pem >ca.key
if [ ! -s ca.crt ] || [ ! -s ca.key ]; then
  echo "e2d: the secret ${secret_arn} must hold ca.crt and ca.key as PEM, one after the other" >&2
  exit 1
fi
install -o e2d -g e2d -m 0600 ca.crt ca.key /etc/e2d/pki/

install -g e2d -m 0640 /dev/null /etc/e2d.yaml
cat >/etc/e2d.yaml <<'END'
${settings}
END
env -C / runuser -u e2d -- e2d config validate -c /etc/e2d.yaml
systemctl enable --now e2d

for certificate in ${certificates}; do
  base64 --decode <<<"$certificate" >client.crt
  retry e2d certs remember client.crt || echo 'e2d: no alert will be sent before this client certificate expires' >&2
done
