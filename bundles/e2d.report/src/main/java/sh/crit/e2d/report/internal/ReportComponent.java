package sh.crit.e2d.report.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;

/**
 * Makes diagnostic reports, and contributes this node's files to the reports of other nodes. It has
 * no mandatory service dependencies.
 */
@Component(service = Reports.class, immediate = true)
public final class ReportComponent implements Reports {
  private final BundleContext context;
  private final Map<Questions, Gossip.Subscription> answering = new ConcurrentHashMap<>();
  private OwnShare own;

  /** Only stores the context. Nothing is loaded before the first report. */
  @Activate
  public ReportComponent(BundleContext context) {
    this.context = context;
  }

  @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
  void bindQuestions(Questions questions) {
    answering.put(
        questions,
        questions.answer(
            ReportQuestions.TOPIC,
            Questions.Asker.ANYBODY,
            text -> ReportQuestions.answer(own(), text)));
  }

  void unbindQuestions(Questions questions) {
    answering.remove(questions).close();
  }

  @Deactivate
  synchronized void close() {
    if (own != null) {
      own.close();
    }
  }

  private synchronized OwnShare own() {
    if (own == null) {
      NodeFiles files = new NodeFiles(Path.of(context.getProperty("e2d.dataDir")));
      own = new OwnShare(this::find, files, context.getProperty("e2d.version"));
    }
    return own;
  }

  private <T> Optional<T> find(Class<T> type) {
    return Optional.ofNullable(context.getServiceReference(type)).map(context::getService);
  }

  @Override
  public List<Share> write(OutputStream archive) throws IOException {
    Optional<NodeStatusView> status = find(NodeService.class).map(NodeService::nodeStatus);
    List<ReportArchive.Source> sources = new ArrayList<>();
    sources.add(
        new ReportArchive.Source(
            status.map(NodeStatusView::node).orElse("this node"), own()::read));
    find(Questions.class)
        .ifPresent(questions ->
            AskedNode.all(status, find(Gossip.class))
                .forEach(node -> sources.add(ReportQuestions.source(questions, node))));
    return ReportArchive.write(sources, archive);
  }
}
