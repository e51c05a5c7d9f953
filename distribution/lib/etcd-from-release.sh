# shellcheck shell=sh
# Part of fetch-etcd: etcd's official release, verified against the SHA256SUMS file that is published beside it.
#
# Uses from fetch-etcd: wanted, arch, cache, say, note, die, new_stage, keep.

# shellcheck source=download.sh
. "$here/lib/download.sh"

official_releases=https://github.com/etcd-io/etcd/releases/download

from_release() { # URL of the directory with all releases
  release=${1%/}/v$wanted
  # The URL of a mirror may contain a password.
  shown=$(printf '%s\n' "$release" | sed 's|://[^/]*@|://|')
  name=etcd-v$wanted-linux-$arch
  new_stage
  for file in SHA256SUMS "$name.tar.gz"; do
    download_url "$release/$file" "$stage/$file" 2>"$stage/log" || {
      note "cannot download $shown/$file ($(sed -n '$p' "$stage/log" | sed 's|://[^/]*@|://|' | cut -c1-200))"
      return 0
    }
  done
  verify_checksum "$name.tar.gz"
  tar -xzf "$stage/$name.tar.gz" --no-same-owner -C "$stage" 2>"$stage/log" || {
    note "cannot unpack $name.tar.gz ($(grep . "$stage/log" | head -n 1))"
    return 0
  }
  for program in etcd etcdctl etcdutl; do
    if [ -f "$stage/$name/$program" ]; then mv "$stage/$name/$program" "$stage/etcd/"; fi
  done
  # The release has no license file.
  echo 'Copyright The etcd Authors. Licensed under the Apache License, Version 2.0.' >"$stage/etcd/copyright"
  echo "Release $name.tar.gz, SHA-256 $actual" >"$stage/etcd/origin"
  keep "$wanted" "$shown/$name.tar.gz"
}

# A wrong checksum ends the run, because falling back on another source would hide it.
verify_checksum() { # name of the file
  expected=$(tr -d '\r*' <"$stage/SHA256SUMS" | awk -v file="$1" '$2 == file || $2 == "./" file { print tolower($1); exit }')
  actual=$(sha256sum <"$stage/$1" | cut -d ' ' -f 1)
  [ -n "$expected" ] || die "$shown/SHA256SUMS has no checksum for $1; set E2D_ETCD_MIRROR to a complete mirror"
  [ "$actual" = "$expected" ] ||
    die "$shown/$1 has the checksum $actual, but SHA256SUMS lists $expected; try again, or set E2D_ETCD_MIRROR to another mirror"
}
