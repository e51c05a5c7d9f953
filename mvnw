#!/bin/sh
# Runs Maven: the one on PATH where it is new enough, else one of its own, fetched once and checked by its sum.
# Settings: .mvn/wrapper/maven.settings. A fetched Maven is kept in ${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/dists.

set -eu
root=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
. "$root/.mvn/wrapper/maven.settings"

die() {
  printf 'mvnw: error: %s\n' "$1" >&2
  shift
  for line in "$@"; do printf 'mvnw:   %s\n' "$line" >&2; done
  exit 1
}

require_jdk() {
  if [ -n "${JAVA_HOME:-}" ]; then
    javac=$JAVA_HOME/bin/javac
    [ -x "$javac" ] || die "JAVA_HOME=$JAVA_HOME is not a JDK: it has no bin/javac" "set it to a JDK 25 or newer, or unset it"
  else
    javac=$(command -v javac) || die "no JDK: neither JAVA_HOME is set nor is javac on PATH" \
      "install a JDK 25 or newer (Debian 13: apt-get install openjdk-25-jdk-headless)"
  fi
  # "javac 17.0.15", "javac 1.8.0_402", "javac 26-ea"
  release=$("$javac" -version 2>&1 | sed -n 's/^javac \([0-9]*\).*/\1/p')
  [ -n "$release" ] || die "$javac does not tell its version"
  [ "$release" -ge 25 ] || die "$javac is $("$javac" -version 2>&1); install a JDK 25 or newer, and set JAVA_HOME to it"
}

at_least() {
  printf '%s %s\n' "$1" "$2" | awk '{
    split($1, a, /[.-]/); split($2, b, /[.-]/)
    for (i = 1; i <= 3; i++) { if (a[i] + 0 != b[i] + 0) exit !(a[i] + 0 > b[i] + 0) }
  }'
}

# Prints the Maven on PATH when it is new enough. This script may itself be on PATH under the name mvn: never call that.
installed() {
  mvn=$(command -v mvn) || return 1
  case $mvn in "$root"/*) return 1 ;; esac
  version=$("$mvn" --version 2>/dev/null | sed -n 's/.*Apache Maven \([0-9.]*\).*/\1/p' | head -n 1)
  [ -n "$version" ] && at_least "$version" "$MVNW_MINIMUM" || return 1
  printf '%s\n' "$mvn"
}

sum_of() {
  if command -v sha512sum >/dev/null; then sha512sum "$1"; else shasum -a 512 "$1"; fi | cut -d ' ' -f 1
}

# Prints the Maven of our own, fetching it the first time.
own() {
  dists=${MAVEN_USER_HOME:-${HOME:?neither MAVEN_USER_HOME nor HOME is set}/.m2}/wrapper/dists
  maven=$dists/apache-maven-$MVNW_VERSION
  if [ ! -x "$maven/bin/mvn" ]; then
    fetch
  fi
  printf '%s\n' "$maven/bin/mvn"
}

fetch() {
  . "$root/distribution/lib/download.sh"
  mkdir -p "$dists"
  stage=$(mktemp -d "$dists/.stage.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
  archive=$stage/maven.tar.gz
  printf 'mvnw: getting Maven %s into %s\n' "$MVNW_VERSION" "$dists" >&2
  download_url "$MVNW_ARCHIVE/$MVNW_VERSION/binaries/apache-maven-$MVNW_VERSION-bin.tar.gz" "$archive" ||
    die "no Maven $MVNW_MINIMUM or newer on PATH, and $MVNW_ARCHIVE cannot be reached" \
      "install the package maven, or put an unpacked Maven at $maven"
  [ "$(sum_of "$archive")" = "$MVNW_SHA512" ] ||
    die "the archive of Maven $MVNW_VERSION has not the sum that .mvn/wrapper/maven.settings names; nothing was unpacked"
  tar -xzf "$archive" -C "$stage"
  # Of two runs at once the slower one finds the place taken, by the same Maven.
  mv -T "$stage/apache-maven-$MVNW_VERSION" "$maven" 2>/dev/null ||
    [ -x "$maven/bin/mvn" ] || mv "$stage/apache-maven-$MVNW_VERSION" "$maven"
}

require_jdk
mvn=$(installed) || mvn=$(own)
exec "$mvn" "$@"
