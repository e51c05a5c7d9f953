# The image of one node. Build it from the directory that holds the packed appliance:
#
#   docker build -f distribution/Dockerfile --build-arg VERSION=0.1.0-SNAPSHOT -t e2d distribution/target
#   docker run -d --name etcd --network host -v /etc/e2d.yaml:/etc/e2d.yaml:ro -v /var/lib/e2d:/var/lib/e2d e2d
#
# Without a configuration of yours it serves whoever reaches the container. /etc/e2d.yaml is a link into
# /etc/e2d/config, where a directory can be mounted whose changes the node follows, such as a ConfigMap.
# /var/lib/e2d has to belong to the user 7980 there. A container ends with its first process, and its
# etcd with it: an exchange of the image restarts etcd, other than an exchange of the package.
FROM debian:bookworm-slim
ARG VERSION
RUN apt-get update \
 && apt-get install -y --no-install-recommends openjdk-17-jre-headless \
 && rm -rf /var/lib/apt/lists/* \
 && groupadd --gid 7980 e2d \
 && useradd --uid 7980 --gid e2d --home-dir /var/lib/e2d --no-create-home --shell /usr/sbin/nologin e2d \
 && install -d -o e2d -g e2d -m 0700 /var/lib/e2d
ADD e2d-${VERSION}.tar.gz /usr/lib/
RUN mv /usr/lib/e2d-${VERSION} /usr/lib/e2d \
 && mkdir -p /etc/e2d/config \
 && sed -e 's,^dataDir: .*,dataDir: /var/lib/e2d,' -e 's,^\(  [a-z]*: \)127\.0\.0\.1:,\10.0.0.0:,' \
    /usr/lib/e2d/config/e2d.yaml > /etc/e2d/config/e2d.yaml \
 && ln -s e2d/config/e2d.yaml /etc/e2d.yaml \
 && ln -s ../lib/e2d/bin/e2d /usr/bin/e2d \
 && /usr/lib/e2d/lib/make-archives
# By number, or Kubernetes could not tell that it is not root.
USER 7980:7980
VOLUME /var/lib/e2d
EXPOSE 2379 2380 7980
# 80 s for etcd and e2d to end in order: docker stop --time 90, terminationGracePeriodSeconds: 90.
STOPSIGNAL SIGTERM
HEALTHCHECK --start-period=60s CMD ["e2d", "health"]
ENTRYPOINT ["e2d"]
CMD ["run", "-c", "/etc/e2d.yaml"]
