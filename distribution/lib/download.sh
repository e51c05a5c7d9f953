# shellcheck shell=sh
# Part of fetch-etcd and mvnw: downloads a file with whichever client the machine has. Minimal systems have only the JDK.

download_url() { # URL, file
  case $1 in file://*) cp -- "${1#file://}" "$2"; return ;; esac
  if command -v curl >/dev/null; then
    curl -fsSL --retry 3 --connect-timeout 20 --max-time 600 -o "$2" "$1"
  elif command -v wget >/dev/null; then
    wget -nv --tries=3 --timeout=60 -O "$2" "$1"
  else
    cat >"$2.java" <<'JAVA'
class Download {
  public static void main(String[] arguments) {
    try {
      var connection = java.net.URI.create(arguments[0]).toURL().openConnection();
      connection.setConnectTimeout(20_000);
      connection.setReadTimeout(60_000);
      java.nio.file.Files.copy(connection.getInputStream(), java.nio.file.Path.of(arguments[1]));
    } catch (Exception e) {
      System.err.println(e instanceof java.io.FileNotFoundException ? "not found" : e);
      System.exit(1);
    }
  }
}
JAVA
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" "$2.java" "$1" "$2"
  fi
}
