package sh.crit.e2d.report.internal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.audit.AuditView;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Asker;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;

/** Shows the audit log, and answers the requests of other nodes for it. Needs no quorum. */
@Component(immediate = true)
@CommandSpec(
    name = "audit",
    summary = "shows who ran which commands, and what the node did automatically",
    section = Section.STATE,
    flags = {"--all: merges the logs of all nodes", "-n, --limit N: the number of entries (50)"},
    timeout = Wait.UNLIMITED)
public final class AuditCommand implements Command {
  private final BundleContext context;
  private final Map<Questions, List<Gossip.Subscription>> answering = new ConcurrentHashMap<>();

  @Activate
  public AuditCommand(BundleContext context) {
    this.context = context;
  }

  @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
  void bindQuestions(Questions questions) {
    answering.put(
        questions,
        List.of(
            answer(questions, AuditQuestions.TOPIC, Asker.CLUSTER),
            answer(questions, AuditQuestions.OUTLINE, Asker.ANYBODY)));
  }

  private static Gossip.Subscription answer(Questions questions, String topic, Asker asker) {
    return questions.answer(
        topic, asker, text -> AuditQuestions.answer(Auditing.log(), topic, text));
  }

  void unbindQuestions(Questions questions) {
    answering.remove(questions).forEach(Gossip.Subscription::close);
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    int limit = AuditView.limit(call);
    AuditView own = AuditView.of(AuditQuestions.read(Auditing.log(), limit));
    return (call.has("--all") ? withOthers(own, limit) : own).result();
  }

  private AuditView withOthers(AuditView own, int limit) {
    Optional<Questions> questions = find(Questions.class);
    if (questions.isEmpty()) {
      String why = "a companion or a starting node cannot ask them; run e2d audit on each";
      return own.and(AuditView.without("other nodes", why), limit);
    }
    AuditView all = own;
    for (AskedNode node :
        AskedNode.all(find(NodeService.class).map(NodeService::nodeStatus), find(Gossip.class))) {
      AuditView share =
          AuditQuestions.fetch(
              node.name(), (topic, text) -> node.ask(questions.get(), topic, text), limit);
      all = all.and(share, limit);
    }
    return all;
  }

  private <T> Optional<T> find(Class<T> type) {
    return Optional.ofNullable(context.getServiceReference(type)).map(context::getService);
  }
}
