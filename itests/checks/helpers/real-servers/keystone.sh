# shellcheck shell=bash
# A Keystone with its data in $work/keystone. The user "admin" manages it. In the project "etcd", the user "e2d" is a member, and
# the user "reader" only a reader. Each has the password "secret".

# Debian's packages are for Debian's Python, which need not be the first on PATH.
python=/usr/bin/python3

require_modules() { # modules of Python
  local module
  for module; do
    "$python" -c "import importlib.util, sys; sys.exit(not importlib.util.find_spec('$module'))" || skip "python3-$module is not installed"
  done
}

# Prints a token.
log_in() { # user, project
  jq -n --arg user "$1" --arg project "$2" '{auth: {
      identity: {methods: ["password"], password: {user: {name: $user, password: "secret", domain: {id: "default"}}}},
      scope: {project: {name: $project, domain: {id: "default"}}}}}' |
    http --json @- -o /dev/null -w '%header{x-subject-token}' "$keystone/v3/auth/tokens"
}

# Prints the ID of what it has made.
create() { # kind, its fields
  http -H "X-Auth-Token: $admin_token" --json "{\"$1\": $2}" "$keystone/v3/${1}s" | jq -r ".$1.id"
}

# Sets "user" to its ID.
add_user() { # name, role in the project
  local role
  user=$(create user "{\"name\": \"$1\", \"password\": \"secret\"}")
  role=$(http -H "X-Auth-Token: $admin_token" "$keystone/v3/roles?name=$2" | jq -r '.roles[0].id')
  http -H "X-Auth-Token: $admin_token" -X PUT "$keystone/v3/projects/$project/users/$user/roles/$role"
}

# Sets "account" to the URL of the project's containers, and exports the variables with which e2d logs in.
start_keystone() { # URL of the object store, to which the ID of the project is appended
  local dir=$work/keystone port service
  port=$(free_port)
  keystone=http://127.0.0.1:$port
  rm -rf "$dir"
  mkdir -p "$dir/keys"
  "$python" -c 'import base64, os; print(base64.urlsafe_b64encode(os.urandom(32)).decode(), end="")' >"$dir/keys/0"
  # Keystone leaves reads open until its garbage is collected. Without a write-ahead log, they make its own writes fail.
  "$python" -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).execute("PRAGMA journal_mode=WAL")' "$dir/keystone.db"
  cat >"$dir/keystone.conf" <<END
[database]
connection = sqlite:///$dir/keystone.db
sqlite_synchronous = false
[identity]
password_hash_rounds = 4
[fernet_tokens]
key_repository = $dir/keys
[fernet_receipts]
key_repository = $dir/keys
[credential]
key_repository = $dir/keys
END
  {
    keystone-manage --config-file "$dir/keystone.conf" db_sync &&
      keystone-manage --config-file "$dir/keystone.conf" bootstrap --bootstrap-password secret --bootstrap-region-id one \
        --bootstrap-public-url "$keystone/v3" --bootstrap-internal-url "$keystone/v3"
  } >"$work/keystone.server.log" 2>&1 || fail 'Keystone cannot be set up'
  OS_KEYSTONE_CONFIG_DIR=$dir start_server keystone keystone-wsgi-public --host 127.0.0.1 --port "$port"
  await_server 'Keystone answers' http "$keystone/v3"

  admin_token=$(log_in admin admin)
  project=$(create project '{"name": "etcd"}')
  add_user reader reader
  add_user e2d member
  service=$(create service '{"type": "object-store"}')
  create endpoint "{\"service_id\": \"$service\", \"interface\": \"public\", \"region_id\": \"one\", \"url\": \"$1%(project_id)s\"}" >/dev/null
  account=$1$project
  unset "${!OS_@}"
  export OS_AUTH_URL=$keystone OS_USERNAME=e2d OS_PASSWORD=secret OS_PROJECT_NAME=etcd
}

swift_request() { http -H "X-Auth-Token: $(log_in e2d etcd)" "${@:2}" "$account/$1"; } # path, arguments of curl

make_containers() { swift_request backups -X PUT && swift_request full -X PUT -H 'X-Container-Meta-Quota-Bytes: 10'; }

# Lets e2d log in with an application credential in place of the password.
use_application_credential() {
  read -r OS_APPLICATION_CREDENTIAL_ID OS_APPLICATION_CREDENTIAL_SECRET < <(
    http -H "X-Auth-Token: $(log_in e2d etcd)" --json '{"application_credential": {"name": "backups"}}' \
      "$keystone/v3/users/$user/application_credentials" | jq -r '.application_credential | "\(.id) \(.secret)"'
  )
  export OS_APPLICATION_CREDENTIAL_ID OS_APPLICATION_CREDENTIAL_SECRET
  unset OS_USERNAME OS_PASSWORD OS_PROJECT_NAME
}
