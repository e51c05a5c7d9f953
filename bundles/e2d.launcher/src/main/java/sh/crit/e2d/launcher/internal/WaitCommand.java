package sh.crit.e2d.launcher.internal;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.ErrorAnswer;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.health.ClusterCondition;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.launcher.internal.client.ClientTimeouts;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * Waits until every node is healthy and has nothing pending. The command line does the waiting, so
 * that the wait outlasts a restart of the local e2d.
 */
@CommandSpec(
    name = "wait",
    summary = "waits until the cluster is healthy, and no restart or restore is pending",
    section = Section.STATE,
    flags = "-t, --timeout SECONDS: how long to wait (300)")
record WaitCommand(OfflineContext context) implements OfflineCommand {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The timeout of one request, in which the node asks all others. */
  private static final Duration REQUEST = Duration.ofSeconds(20);

  /** The parts of the answer of {@code e2d health} that matter here. Only a peer has a name. */
  record NodeHealth(
      String node, boolean healthy, String problem, Assessment assessment, List<String> pending) {

    /** A standby is read-only by design. A spare fails its checks, but is assessed as healthy. */
    Optional<String> obstacle() {
      String name = node == null ? "this node" : node;
      if (problem != null && !problem.isEmpty()) {
        return Optional.of(name + " " + problem);
      }
      ClusterCondition condition = ClusterCondition.of(assessment);
      if (condition != ClusterCondition.HEALTHY
          && !(condition == ClusterCondition.READ_ONLY && healthy)) {
        String cause = assessment.problem().isEmpty() ? "" : assessment.problem() + "; ";
        return Optional.of(
            "%s reports %s: %s".formatted(name, condition.text(), cause + assessment.action()));
      }
      return Optional.ofNullable(pending)
          .flatMap(all -> all.stream().findFirst())
          .map(first -> name + " has not finished: " + first);
    }
  }

  @Override
  public int run(Call call) throws E2dException, InterruptedException {
    NodeFiles files = context.checker().files(context.choice(call));
    ControlClient client =
        new ControlClient(files, new ClientTimeouts(REQUEST, REQUEST), false, Call.Editor.NONE);
    Duration timeout =
        call.flag("--timeout")
            .map(text -> Duration.ofSeconds(Long.parseLong(text)))
            .orElse(DEFAULT_TIMEOUT);
    long begun = System.nanoTime();
    String said = "";
    while (true) {
      try {
        JsonArray nodes = requireSettled(client);
        return context.print(
            (call.json() ? ViewJson.indented(nodes) : "the cluster is healthy") + "\n");
      } catch (E2dException e) {
        String why = TextLayout.clean(e.getMessage());
        if (!e.code().retryable() && e.code() != ErrorCode.NOT_RUNNING) {
          throw e;
        } else if (Duration.ofNanos(System.nanoTime() - begun).compareTo(timeout) >= 0) {
          throw new E2dException(e.code(), "cli.wait", e.subject(), "timed out: " + why, e);
        } else if (!why.equals(said)) {
          said = why;
          context.say("waiting: " + why);
        }
      }
      TimeUnit.NANOSECONDS.sleep(INTERVAL.toNanos());
    }
  }

  private static JsonArray requireSettled(ControlClient client) throws E2dException {
    JsonArray nodes = new JsonArray();
    if (ask(client, "status").getAsJsonObject().get("companion").isJsonNull()) {
      nodes.addAll(ask(client, "health", "--all").getAsJsonArray());
    } else {
      nodes.add(ask(client, "health"));
    }
    for (JsonElement node : nodes) {
      Optional<String> obstacle = ViewJson.read(node.toString(), NodeHealth.class).obstacle();
      if (obstacle.isPresent()) {
        throw notYet(obstacle.get());
      }
    }
    return nodes;
  }

  /** A node refuses these commands only while it starts or stops. */
  private static JsonElement ask(ControlClient client, String... words) throws E2dException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    client.call(List.of(words), true, out, OutputStream.nullOutputStream());
    JsonElement answer = JsonParser.parseString(out.toString(StandardCharsets.UTF_8));
    if (answer.isJsonNull()) {
      throw notYet("the node does not answer e2d " + words[0]);
    } else if (answer.isJsonObject() && answer.getAsJsonObject().has("error")) {
      throw notYet(ViewJson.read(answer.toString(), ErrorAnswer.class).error().message());
    }
    return answer;
  }

  private static E2dException notYet(String why) {
    return new E2dException(ErrorCode.REFUSED_FOR_NOW, "cli.wait", "cluster", why);
  }
}
