# shellcheck shell=sh
# Part of fetch-etcd: etcd built from its own Go modules, which hold the main packages of all three programs.
#
# The go on PATH does the work with the machine's own settings: its module proxy, checksum database and caches.
# Without one, micromamba installs Go into the cache.
#
# Uses from fetch-etcd: wanted, cache, say, note, new_stage, keep.

from_go() {
  case $wanted in 3.[0-4].*) note "Go modules can be built from etcd 3.5 on"; return 0 ;; esac
  command -v go >/dev/null || go_from_conda || { note "no go on PATH, which could build etcd $wanted"; return 0; }
  say "etcd $wanted is built from its Go modules, which takes minutes (kept in $cache/$wanted)"
  new_stage
  mkdir "$stage/module"
  if (cd "$stage/module" && build_modules) > "$stage/log" 2>&1; then
    printf 'Go module go.etcd.io/etcd/server/v3 v%s, built by %s\n' "$wanted" "$(go env GOVERSION)" > "$stage/etcd/origin"
    keep "$wanted" "the Go module"
  else
    note "go: $(grep -v '^go: \(downloading\|added\|upgraded\)' "$stage/log" | head -n 1 | cut -c1-300)"
  fi
}

go_from_conda() {
  command -v micromamba >/dev/null || return 1
  prefix=${cache%/*}/go
  if [ ! -e "$prefix/.complete" ]; then
    rm -rf "$prefix"
    micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge go-nocgo >&2 || return 1
    touch "$prefix/.complete"
  fi
  PATH=$prefix/bin:$PATH
}

# In an empty module of its own, so that nothing but etcd's requirements decides on the versions of its dependencies.
build_modules() {
  export GO111MODULE=on GOWORK=off GOFLAGS=-mod=mod CGO_ENABLED=0
  etcd=go.etcd.io/etcd
  echo 'module fetched' > go.mod
  go get "$etcd/server/v3@v$wanted" "$etcd/etcdctl/v3@v$wanted" "$etcd/etcdutl/v3@v$wanted" &&
    go build -trimpath -ldflags='-s -w' -o ../etcd/etcd "$etcd/server/v3" &&
    go build -trimpath -ldflags='-s -w' -o ../etcd/etcdctl "$etcd/etcdctl/v3" &&
    go build -trimpath -ldflags='-s -w' -o ../etcd/etcdutl "$etcd/etcdutl/v3" &&
    cp "$(go list -m -f '{{.Dir}}' "$etcd/server/v3")/LICENSE" ../etcd/copyright
}
