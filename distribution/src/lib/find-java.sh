# shellcheck shell=sh
# Finds the Java that runs e2d. The script that reads this file defines "die".

# Sets "java". JAVA_HOME is never overruled. The java on PATH is passed over if it is too old, because a system's default often stays
# when a newer one is installed.
find_java() {
  if [ -n "${JAVA_HOME:-}" ]; then
    try_java "$JAVA_HOME/bin/java" || die "$problem; e2d needs Java 25 or newer, so set JAVA_HOME to one, or unset it"
    return 0
  fi
  problem='there is no java on PATH'
  if candidate=$(command -v java) && try_java "$candidate"; then return 0; fi
  problem_on_path=$problem
  for candidate in /usr/lib/jvm/* /usr/lib64/jvm/* /usr/java/* /opt/java /opt/java/*; do
    if try_java "$candidate/bin/java"; then return 0; fi
  done
  die "$problem_on_path; e2d needs Java 25 or newer, so install one, or set JAVA_HOME to one"
}

# Fails and sets "problem" if this Java cannot run e2d.
try_java() { # binary
  java=$1
  [ -x "$java" ] || { problem="there is no $java"; return 1; }

  # Reading the version from its file saves the start of a second JVM.
  real=$(readlink -f -- "$java")
  version=
  if [ -r "${real%/bin/java}/release" ]; then
    while IFS='=' read -r key value; do
      [ "$key" != JAVA_VERSION ] || version=$value
    done <"${real%/bin/java}/release"
  fi
  [ -n "$version" ] || version=$("$java" -version 2>&1 | sed -n 's/^[^ ]* version //p')
  version=${version#\"}
  version=${version%%\"*}
  major=${version#1.}
  major=${major%%[!0-9]*}
  [ "${major:-0}" -ge 25 ] || { problem="$java is Java ${version:-of an unknown version}"; return 1; }
}
