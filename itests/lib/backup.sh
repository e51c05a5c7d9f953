# shellcheck shell=bash
# Runs the backup code of the appliance in a JVM of its own, against a bare etcd.

. "$(dirname "${BASH_SOURCE[0]}")/nodes.sh"

classes=$top/itests/e2d.itests.benchmarks/target/test-classes
require_built "$classes"
classpath="$classes:$home/bundles/*:$home/lib/*"
# The appliance's flags for the JVM, except its class path and class archive, which belong together.
mapfile -t flags < <(grep '^-X' "$home/lib/appliance.args" | grep -v -e Xshare -e SharedArchive -e Xlog)
read -r -a more <<<"${BENCHMARK_FLAGS:-}"
flags+=("${more[@]}")

# As on a processor without SHA instructions: etcd, its tools and Java then hash with AVX2. None of them uses OpenSSL.
if [ "${BENCHMARK_SHA:-on}" = off ]; then
  jdk=${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")}
  cc -shared -fPIC -I"$jdk/include" -I"$jdk/include/linux" -o "$work/without-sha.so" "$top/itests/lib/without-sha.c"
  flags+=("-agentpath:$work/without-sha.so")
  export GODEBUG=cpu.sha=off
fi

echo '<configuration><root level="WARN"/></configuration>' >"$work/logback.xml"

bench() { # arguments of BackupBench
  "$java" "${flags[@]}" "-Dbench.caCert=$work/tls.crt" "-Dbench.binary=$etcd" \
    "-Dbench.dataDir=$work/node" "-Dlogback.configurationFile=$work/logback.xml" -cp "$classpath" \
    sh.crit.e2d.itests.benchmarks.backup.BackupBench "$@" 2>>"$work/bench.log" ||
    fail "$(tail -n 20 "$work/bench.log")"
}

# Starts one bare etcd, which also serves with TLS at another port, and creates a key for encryption.
start_etcd() {
  url=$(urls 1)
  tls_url=https://127.0.0.1:$(free_port)
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=etcd \
    -addext subjectAltName=IP:127.0.0.1 -keyout "$work/tls.key" -out "$work/tls.crt" 2>/dev/null
  launch_bare "$work/etcd" --listen-client-urls "$url,$tls_url" --cert-file "$work/tls.crt" --key-file "$work/tls.key" \
    --quota-backend-bytes 8589934592
  await_writes 1
  openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$work/ca.key" 2>/dev/null
}

