# shellcheck shell=sh
# Sets "native" to this machine's architecture, as Debian, Go and etcd call it.

native=$(uname -m)
case $native in
  x86_64) native=amd64 ;;
  aarch64) native=arm64 ;;
esac
