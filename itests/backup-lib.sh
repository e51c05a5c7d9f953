# shellcheck shell=bash
# Functions for the scripts about backups. Sourced after benchmark-lib.sh.

classes=$top/bundles/e2d.snapshot/target/test-classes
[ -d "$classes" ] || { echo "no $classes: run ./mvnw -DskipTests package" >&2; exit 2; }
classpath=$classes:$home/bundles/*:$home/lib/*
# The appliance's flags for the JVM, except its class path and class archive, which belong together.
mapfile -t flags < <(grep '^-X' "$home/lib/appliance.args" | grep -v -e Xshare -e SharedArchive -e Xlog)
read -r -a more <<<"${BENCHMARK_FLAGS:-}"
flags+=("${more[@]}")

# As on a processor without SHA instructions: etcd, its tools and Java then hash with AVX2. None of them uses OpenSSL.
if [ "${BENCHMARK_SHA:-on}" = off ]; then
  jdk=${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")}
  cc -shared -fPIC -I"$jdk/include" -I"$jdk/include/linux" -o "$work/without-sha.so" "$top/itests/without-sha.c"
  flags+=("-agentpath:$work/without-sha.so")
  export GODEBUG=cpu.sha=off
fi

echo '<configuration><root level="WARN"/></configuration>' >"$work/logback.xml"

bench() { # arguments of BackupBench
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" "${flags[@]}" "-Dbench.caCert=$work/tls.crt" "-Dbench.binary=$etcd" \
    "-Dbench.dataDir=$work/node" "-Dlogback.configurationFile=$work/logback.xml" -cp "$classpath" \
    sh.crit.e2d.snapshot.internal.pipeline.BackupBench "$@" 2>>"$work/bench.log" ||
    { tail -n 20 "$work/bench.log" >&2; exit 1; }
}

# Starts one bare etcd, which also serves with TLS at another port, and creates a key for encryption.
start_etcd() {
  ports
  url=http://127.0.0.1:$client
  tls_url=https://127.0.0.1:$(free_port)
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=etcd \
    -addext subjectAltName=IP:127.0.0.1 -keyout "$work/tls.key" -out "$work/tls.crt" 2>/dev/null
  "$etcd" --data-dir "$work/etcd" --log-outputs "$work/etcd.log" \
    --cert-file "$work/tls.crt" --key-file "$work/tls.key" \
    --listen-client-urls "$url,$tls_url" --advertise-client-urls "$url" \
    --listen-peer-urls "http://127.0.0.1:$peer" --initial-advertise-peer-urls "http://127.0.0.1:$peer" \
    --initial-cluster "default=http://127.0.0.1:$peer" --quota-backend-bytes 8589934592 >/dev/null 2>&1 &
  pids+=($!)
  await_put 127.0.0.1 "$client"
  openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$work/ca.key" 2>/dev/null
}

finish_etcd() {
  for pid in "${pids[@]}"; do kill -9 "$pid" 2>/dev/null || true; done
  wait "${pids[@]}" 2>/dev/null || true
  rm -rf "$work"
}
