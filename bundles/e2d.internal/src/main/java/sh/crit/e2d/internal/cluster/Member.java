package sh.crit.e2d.internal.cluster;

import java.util.List;

/**
 * A member of an etcd cluster as etcd lists it.
 *
 * @param id etcd's member id
 * @param name empty until an added member has started for the first time; initial members have
 *     their name from the beginning
 * @param peerUrls at least one
 * @param clientUrls empty until the member has started for the first time
 * @param learner whether it is a learner, without a vote
 */
public record Member(
    long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
  public Member {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  public Member withClientUrls(List<String> urls) {
    return new Member(id, name, peerUrls, urls, learner);
  }

  /** Whether the member has this peer URL. The URL's scheme is ignored. */
  public boolean isAt(String peerUrl) {
    return MemberUrls.contain(peerUrls, peerUrl);
  }

  /** Whether the member has this client URL. The URL's scheme is ignored. */
  public boolean isServedAt(String clientUrl) {
    return MemberUrls.contain(clientUrls, clientUrl);
  }

  /**
   * Whether the member was ever started. Its name does not show this, because initial members have
   * a name before they are started.
   */
  public boolean started() {
    return !clientUrls.isEmpty();
  }
}
