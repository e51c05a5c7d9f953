package sh.crit.e2d.web.internal.monitor;

import java.time.Instant;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.web.internal.alert.Alert;

/** Gives other packages the headline of the page, in the form of its alert. */
public final class PageViews {
  private PageViews() {}

  public static Alert headline(NodeStatusView status) {
    return Headline.of(status).alert(Alert.CLUSTER, Instant.EPOCH, status);
  }
}
