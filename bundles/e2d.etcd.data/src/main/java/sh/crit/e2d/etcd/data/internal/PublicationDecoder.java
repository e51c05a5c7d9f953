package sh.crit.e2d.etcd.data.internal;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.MessageFields;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Decodes the requests with which a started member publishes its name. They have three forms: a
 * bare v2 API request (etcd 3.4), a v2 request wrapped in an {@code InternalRaftRequest}, and a
 * dedicated {@code InternalRaftRequest} (from 3.5 on, once the whole cluster supports it).
 */
final class PublicationDecoder {
  private static final int WRAPPED_REQUEST = 2;
  private static final int MEMBER_ATTRIBUTES = 1301;
  private static final Pattern PATH = Pattern.compile("/0/members/([0-9a-f]{1,16})/attributes");

  private PublicationDecoder() {}

  /**
   * Decodes a request.
   *
   * @param request the data of a normal Raft log entry
   * @return the change; empty unless the request publishes a member's name
   */
  static Optional<MembershipChange> decode(byte[] request) {
    try {
      MessageFields fields = new MessageFields(request);
      byte[] attributes = fields.bytes(MEMBER_ATTRIBUTES);
      if (attributes.length > 0) {
        return Optional.of(attributes(attributes));
      }
      // Field 2 holds either a wrapped v2 request or the method of a bare one, so both forms are
      // tried below.
      byte[] wrapped = fields.bytes(WRAPPED_REQUEST);
      if (wrapped.length == 0) {
        return Optional.empty();
      }
      Optional<MembershipChange> bare = decodeV2Request(fields);
      return bare.isPresent() ? bare : decodeV2Request(new MessageFields(wrapped));
    } catch (MalformedMessageException e) {
      return Optional.empty();
    }
  }

  /** Decodes the protobuf message {@code Request{1: id, 2: method, 3: path, 4: value}}. */
  private static Optional<MembershipChange> decodeV2Request(MessageFields request)
      throws MalformedMessageException {
    Matcher matcher = PATH.matcher(request.text(3));
    if (!matcher.matches()) {
      return Optional.empty();
    }
    long id = HexId.parse(matcher.group(1));
    return MemberJson.parse(request.bytes(4)).map(json -> publication(id, json.member()));
  }

  private static MembershipChange publication(long id, Member published) {
    return new MembershipChange.Publish(id, published.name(), published.clientUrls());
  }

  /**
   * Decodes {@code ClusterMemberAttrSetRequest{1: member, 2: attributes{1: name, 2: clientUrls}}}.
   */
  private static MembershipChange attributes(byte[] message) throws MalformedMessageException {
    MessageFields fields = new MessageFields(message);
    MessageFields attributes = new MessageFields(fields.bytes(2));
    List<String> clientUrls =
        attributes.repeated(2).stream().map(ByteString::toStringUtf8).toList();
    return new MembershipChange.Publish(fields.number(1), attributes.text(1), clientUrls);
  }
}
