package sh.crit.e2d.etcd.client.internal.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.Position;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * The etcd keys that store a cluster's role (such as standby) and a standby's position, which is
 * the last revision that it has applied from its primary.
 */
public final class StandbyKeys {

  public static final ByteString ROLE = ByteString.copyFromUtf8(EtcdStandby.PREFIX + "role");

  /** The position key. Its value is the revision and its time, separated by a space. */
  static final ByteString POSITION = ByteString.copyFromUtf8(EtcdStandby.PREFIX + "position");

  /** While this key has the same value as the position key, the next revision is partly applied. */
  private static final ByteString BEGUN = POSITION.concat(ByteString.copyFromUtf8(".begun"));

  private static final Pattern NUMBERS = Pattern.compile("(\\d{1,19}) (\\d{1,18})");
  private static final List<ByteString> OWN_PREFIXES =
      List.of(ByteString.copyFromUtf8("/_e2d/"), ByteString.copyFromUtf8(EtcdStandby.PREFIX));
  private static final ByteString OWN_KEY = ByteString.copyFromUtf8("/_e2d");

  /** The first key of each range of keys that belongs to e2d. */
  static final List<ByteString> OWN_BEGINNINGS =
      List.of(OWN_KEY, OWN_PREFIXES.get(0), OWN_PREFIXES.get(1));

  /** The first key after all keys of e2d. */
  static final ByteString AFTER_OWN = ByteString.copyFromUtf8("/_e2d0");

  private static final ByteString END = ROLE.concat(ByteString.copyFrom(new byte[1]));

  /** The start of the range that {@link #ALL} reads, which contains the role and the position. */
  public static final ByteSequence FIRST = ByteSequence.from(POSITION);

  public static final GetOption ALL = GetOption.builder().withRange(ByteSequence.from(END)).build();

  public static final GetOption ALL_LOCALLY =
      GetOption.builder().withRange(ByteSequence.from(END)).withSerializable(true).build();

  private StandbyKeys() {}

  /**
   * Returns a transaction that writes a role, and optionally a position, if the role key was last
   * modified at the given revision.
   */
  public static UnaryOperator<Txn> setRole(
      long revision, String role, Optional<Position> position) {
    ByteSequence key = ByteSequence.from(ROLE);
    List<Op> puts = new ArrayList<>();
    puts.add(Op.put(key, ByteSequence.from(role, UTF_8), PutOption.DEFAULT));
    position.ifPresent(at ->
        puts.add(
            Op.put(ByteSequence.from(POSITION), ByteSequence.from(text(at)), PutOption.DEFAULT)));
    return txn ->
        txn.If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.modRevision(revision)))
            .Then(puts.toArray(Op[]::new));
  }

  /**
   * Returns the range request that reads the role and the position within a {@link ChangeRequest}.
   */
  static RangeRequest all() {
    return RangeRequest.newBuilder().setKey(POSITION).setRangeEnd(END).build();
  }

  public static Optional<KeyValue> find(GetResponse keys, ByteString key) {
    return keys.getKvs().stream()
        .filter(found -> found.getKey().equals(ByteSequence.from(key)))
        .findFirst();
  }

  /** The revision at which the role was written; 0 for none. */
  public static long roleRevision(GetResponse keys) {
    return find(keys, ROLE).map(KeyValue::getModRevision).orElse(0L);
  }

  public static Position position(GetResponse keys) {
    return find(keys, POSITION)
        .map(key -> NUMBERS.matcher(key.getValue().toString(UTF_8)))
        .filter(Matcher::matches)
        .map(text ->
            new Position(Long.parseUnsignedLong(text.group(1)), Long.parseLong(text.group(2))))
        .orElse(Position.NONE);
  }

  static RequestOp.Builder begunAfter(Position position) {
    return put(BEGUN, text(position));
  }

  static boolean hasBegunNext(GetResponse keys) {
    return find(keys, BEGUN)
        .filter(key -> key.getValue().equals(ByteSequence.from(text(position(keys)))))
        .isPresent();
  }

  /** Whether a key belongs to e2d. Each cluster writes such keys for itself. */
  static boolean isOwn(Bytes key) {
    ByteString bytes = ByteString.copyFrom(key.toArray());
    return bytes.equals(OWN_KEY) || OWN_PREFIXES.stream().anyMatch(bytes::startsWith);
  }

  static Compare.Builder roleIs(long revision) {
    return RevisionEncoder.equal(ROLE, Compare.CompareTarget.MOD).setModRevision(revision);
  }

  static Compare.Builder positionIs(Position position) {
    return RevisionEncoder.equal(POSITION, Compare.CompareTarget.VALUE).setValue(text(position));
  }

  static RequestOp.Builder put(Position position) {
    return put(POSITION, text(position));
  }

  static RequestOp.Builder put(ByteString key, ByteString value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value));
  }

  private static ByteString text(Position position) {
    return ByteString.copyFromUtf8(position.revision() + " " + position.millis());
  }
}
