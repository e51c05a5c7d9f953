# shellcheck shell=sh
# Part of fetch-etcd: etcd built from its own Go modules, which hold the main packages of all three programs.
#
# The go on PATH does the work with the machine's own settings: its module proxy, checksum database and caches.
# If it is missing or too old, micromamba installs Go into the cache.
#
# Uses from fetch-etcd: wanted, arch, cache, say, note, at_least, new_stage, keep.

# What the go.mod files of the packaged etcds require.
go_minimum=1.26

from_go() {
  case $wanted in 3.[0-4].*) note "Go modules can be built from etcd 3.5 on"; return 0 ;; esac
  go_is_usable || { go_from_conda && go_is_usable; } || return 0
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

go_is_usable() {
  command -v go >/dev/null || { note "no go on PATH, which could build etcd $wanted"; return 1; }
  go_version=$(go version 2>/dev/null | sed -n 's/^go version [a-z ]*go\([0-9.]*\).*/\1/p')
  at_least "${go_version:-0}" "$go_minimum" && return
  note "$(command -v go) is Go ${go_version:-of an unknown version}, but building etcd needs Go $go_minimum or newer"
  return 1
}

go_from_conda() {
  command -v micromamba >/dev/null || return 1
  prefix=${cache%/*}/go-for-etcd-$go_minimum
  if [ ! -e "$prefix/.complete" ]; then
    rm -rf "$prefix"
    say "micromamba installs Go into $prefix"
    micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge "go-nocgo>=$go_minimum" >&2 ||
      { note "micromamba cannot install Go $go_minimum"; return 1; }
    touch "$prefix/.complete"
  fi
  PATH=$prefix/bin:$PATH
}

# In an empty module of its own, so that nothing but etcd's requirements decides on the versions of its dependencies.
build_modules() {
  export GO111MODULE=on GOWORK=off GOFLAGS=-mod=mod CGO_ENABLED=0 GOARCH="$arch"
  etcd=go.etcd.io/etcd
  echo 'module fetched' > go.mod
  go get "$etcd/server/v3@v$wanted" "$etcd/etcdctl/v3@v$wanted" "$etcd/etcdutl/v3@v$wanted" &&
    go build -trimpath -ldflags='-s -w' -o ../etcd/etcd "$etcd/server/v3" &&
    go build -trimpath -ldflags='-s -w' -o ../etcd/etcdctl "$etcd/etcdctl/v3" &&
    go build -trimpath -ldflags='-s -w' -o ../etcd/etcdutl "$etcd/etcdutl/v3" &&
    cp "$(go list -m -f '{{.Dir}}' "$etcd/server/v3")/LICENSE" ../etcd/copyright
}
