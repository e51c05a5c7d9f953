# The image of one node. docs/start/install.md tells how to build and run it.
#
# /etc/e2d.yaml is a link into /etc/e2d/config, where a directory can be mounted whose changes the node follows, such as a
# ConfigMap. Without a configuration of yours, the node serves whoever reaches the container.
ARG VERSION=2.0.0-SNAPSHOT

FROM debian:trixie-slim AS build
RUN apt-get update && apt-get install -y --no-install-recommends openjdk-25-jdk-headless binutils
# All of Java SE, so that plugins can rely on it, and what e2d and its libraries use beyond it.
# Graphics and translations are left out. If a plugin needs another module of the JDK, add it here.
ARG JAVA_MODULES=java.se,jdk.charsets,jdk.crypto.cryptoki,jdk.httpserver,jdk.jcmd,jdk.management,jdk.management.agent,jdk.naming.dns,jdk.net,jdk.security.auth,jdk.unsupported,jdk.zipfs
# e2d's class archives extend that of the runtime. Debian keeps the trusted authorities outside of Java's modules.
RUN jlink --add-modules "$JAVA_MODULES" --compress=zip-6 --strip-debug --no-header-files --no-man-pages --output /opt/java \
 && /opt/java/bin/java -Xshare:dump \
 && cp --remove-destination /etc/ssl/certs/java/cacerts /opt/java/lib/security/cacerts
ARG VERSION
ADD e2d-${VERSION}.tar.gz /build/
RUN mv "/build/e2d-$VERSION" /usr/lib/e2d \
 && { test -x /usr/lib/e2d/etcd/3.7/etcd || { echo 'This archive has no etcd 3.7; build it with ./mvnw package -DskipTests.' && false; }; }

FROM debian:trixie-slim
COPY --from=build /opt/java /opt/java
COPY --from=build /usr/lib/e2d /usr/lib/e2d
ENV JAVA_HOME=/opt/java LANG=C.UTF-8
RUN groupadd --gid 7980 e2d \
 && useradd --uid 7980 --gid e2d --home-dir /var/lib/e2d --no-create-home --shell /usr/sbin/nologin e2d \
 && install -d -o e2d -g e2d -m 0700 /var/lib/e2d \
 && mkdir -p /etc/e2d/config \
 && sed -e 's,^dataDir: .*,dataDir: /var/lib/e2d,' -e 's,^\(  [a-z]*: \)127\.0\.0\.1:,\10.0.0.0:,' \
    /usr/lib/e2d/config/e2d.yaml > /etc/e2d/config/e2d.yaml \
 && ln -s e2d/config/e2d.yaml /etc/e2d.yaml \
 && install /usr/lib/e2d/lib/node-etcdctl /usr/bin/etcdctl \
 && ln -s /usr/lib/e2d/bin/e2d /usr/lib/e2d/etcd/3.6/etcdutl /opt/java/bin/java /opt/java/bin/keytool /usr/bin/ \
 && /usr/lib/e2d/lib/make-archives
ARG VERSION
LABEL org.opencontainers.image.title=e2d \
      org.opencontainers.image.description="Runs self-healing, highly available etcd clusters" \
      org.opencontainers.image.version=$VERSION \
      org.opencontainers.image.licenses=Apache-2.0 \
      org.opencontainers.image.base.name=debian:trixie-slim
# By number, or Kubernetes could not tell that it is not root.
USER 7980:7980
# Commands such as "e2d report" write into the working directory.
WORKDIR /tmp
VOLUME /var/lib/e2d
EXPOSE 2379 2380 7980
# 80 s for etcd and e2d to end in order: docker stop --time 90, terminationGracePeriodSeconds: 90.
STOPSIGNAL SIGTERM
HEALTHCHECK --start-period=60s CMD ["e2d", "health"]
ENTRYPOINT ["e2d"]
CMD ["run", "-c", "/etc/e2d.yaml"]
