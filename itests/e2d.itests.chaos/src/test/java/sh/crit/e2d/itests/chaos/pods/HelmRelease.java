package sh.crit.e2d.itests.chaos.pods;

import static sh.crit.e2d.itests.chaos.pods.ControlPlane.APPS;
import static sh.crit.e2d.itests.chaos.pods.ControlPlane.CORE;
import static sh.crit.e2d.itests.chaos.pods.ControlPlane.NAMESPACE;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.EtcdConnection;

/** A release of the chart. Its name contains "etcd", so its objects have the same name. */
final class HelmRelease {
  /** A stall of a busy machine must not cause an election, which would cost writes an attempt. */
  static final String VALUES =
      "image.repository=registry.example/e2d,config.etcd.flags.election-timeout=4000";

  private static final int PORT = 2379;

  final String name;

  private final PlayedCluster cluster;

  HelmRelease(PlayedCluster cluster, String name) {
    this.cluster = cluster;
    this.name = name;
  }

  void install(String values) {
    helm("install", cluster.chart.toString(), "--set", VALUES, "--set", values);
  }

  void upgrade(String values) {
    helm("upgrade", cluster.chart.toString(), "--reuse-values", "--set", values);
  }

  String helm(String command, String... more) {
    List<String> words = new ArrayList<>(List.of(command, name));
    words.addAll(List.of(more));
    cluster.journal.say(
        "helm " + String.join(" ", words).replace(cluster.chart.toString(), "CHART"));
    return cluster.api.helm(words);
  }

  List<PlayedPod> pods() {
    return cluster.kubelet.pods().stream().filter(pod -> pod.name.matches(name + "-\\d+")).toList();
  }

  /** Waits until the set has just the pods that it should have, and all are ready. */
  void awaitSettled() {
    cluster.journal.await(
        "all pods of " + name + " to be ready and up to date",
        () -> {
          List<PlayedPod> pods = pods();
          if (!pods.stream().allMatch(PlayedPod::ready)) {
            return false;
          }
          Manifest set = cluster.api.get(APPS + "/statefulsets/" + name);
          return set.text("status.observedGeneration").equals(set.text("metadata.generation"))
              && Stream.of("spec.replicas", "status.readyReplicas")
                  .allMatch(field -> set.number(field, 0) == pods.size())
              && pods.stream()
                  .allMatch(pod -> pod.revision().equals(set.text("status.updateRevision")));
        });
  }

  /** Kills all pods, and waits for new ones. */
  void replaceAll(boolean withVolumes) {
    List<PlayedPod> pods = pods();
    takeDown(pods);
    for (PlayedPod pod : pods) {
      if (withVolumes) {
        cluster.api.send("DELETE", CORE + "/persistentvolumeclaims/data-" + pod.name, "");
      }
      cluster.api.send("DELETE", CORE + "/pods/" + pod.name, "");
    }
    cluster.journal.await(
        "new pods and their claims",
        () ->
            Collections.disjoint(pods, pods())
                && pods.stream()
                    .allMatch(pod -> cluster.kubelet.volume("data-" + pod.name).isPresent()));
    cluster.kubelet.down.clear();
    awaitSettled();
  }

  void takeDown(List<PlayedPod> pods) {
    pods.forEach(pod -> cluster.kubelet.down.add(pod.name));
    cluster.journal.await("the death of pods", () -> pods.stream().noneMatch(PlayedPod::running));
  }

  /** Starts clients that have the chart's certificate, and check the name of the Service. */
  ServiceClients startClients() throws IOException {
    Path pki = Files.createTempDirectory(cluster.dir, "client");
    for (var file :
        cluster.api.get(CORE + "/secrets/" + name + "-client-tls").pairs("data").entrySet()) {
      Files.write(pki.resolve(file.getKey()), Base64.getDecoder().decode(file.getValue()));
    }
    Commands.run(List.of("env", "-C", pki.toString()), "openssl pkey -in tls.key -out pkcs8.key");
    SslContext tls =
        GrpcSslContexts.forClient()
            .trustManager(pki.resolve("ca.crt").toFile())
            .keyManager(pki.resolve("tls.crt").toFile(), pki.resolve("pkcs8.key").toFile())
            .build();
    Access access = new Access(Optional.of(tls), "");
    return new ServiceClients(cluster, name, address -> connect(address, access, new Metadata()));
  }

  /**
   * Like etcd's own client, the connection waits for a server, repeats what no server has got, and
   * notices a pod that has vanished without a word.
   */
  EtcdConnection connect(String address, Access access, Metadata headers) {
    return new EtcdConnection(
        address,
        PORT,
        access,
        channel ->
            channel
                .overrideAuthority(name + "." + NAMESPACE + ".svc")
                .keepAliveTime(10, TimeUnit.SECONDS)
                .enableRetry()
                .intercept(new WaitForReady(), MetadataUtils.newAttachHeadersInterceptor(headers)));
  }

  private static final class WaitForReady implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return next.newCall(method, options.withWaitForReady());
    }
  }

  /** Leaves the volumes, as Helm does. */
  void uninstall() {
    helm("uninstall");
    cluster.journal.await("the end of the pods", () -> pods().isEmpty());
  }
}
