package sh.crit.e2d.core.internal.restore;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Asker;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;

/**
 * A file that the initial members of a restored cluster agree on. Their ballot (the proposal for
 * the restore) contains only the file's hash. Each member saves the file before it votes, so the
 * restore does not depend on the file's source staying available. Thread-safe.
 */
final class AgreedFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AgreedFile.class);

  private static final Duration PIECE = Duration.ofSeconds(10);

  /** The download limit, far above the size of the largest such file, the list of etcd leases. */
  private static final int MAX_BYTES = 8 << 20;

  /**
   * The gossip topic for requesting a chunk of the file by hash and offset. A chunk that is shorter
   * than the maximum is the last one.
   */
  private final String topic;

  private final Path file;
  private final Questions questions;
  private final Supplier<List<NodeInfo>> knownNodes;
  private final Gossip.Subscription answering;
  private volatile byte[] offered = {};

  AgreedFile(
      String topic,
      Asker asker,
      Path file,
      Questions questions,
      Supplier<List<NodeInfo>> knownNodes) {
    this.topic = topic;
    this.file = file;
    this.questions = questions;
    this.knownNodes = knownNodes;
    this.answering = questions.answerWithBytes(topic, asker, (from, text) -> piece(text));
  }

  /** Whether each of these nodes can exchange the file with this node. */
  boolean reaches(List<NodeInfo> nodes) {
    return nodes.stream()
        .allMatch(
            node -> questions.ask(node, topic, "", PIECE).join().outcome() == Outcome.ANSWERED);
  }

  /** Keeps the content in memory for other nodes to download, and returns its hash. */
  String offer(byte[] bytes) {
    offered = bytes;
    return Sha256.of(bytes);
  }

  /**
   * Returns the content with this hash, after downloading and saving it if necessary. Returns empty
   * if the hash is empty.
   *
   * @throws E2dException UNREACHABLE if no node provides the content
   */
  Optional<byte[]> obtain(String hash) throws E2dException {
    if (hash.isEmpty()) {
      return Optional.empty();
    }
    Optional<byte[]> saved = saved().filter(bytes -> hasHash(bytes, hash));
    if (saved.isPresent()) {
      return saved;
    }
    byte[] bytes =
        Optional.of(offered)
            .filter(own -> hasHash(own, hash))
            .or(() ->
                knownNodes.get().stream()
                    .map(node -> download(node, hash))
                    .filter(got -> hasHash(got, hash))
                    .findFirst())
            .orElseThrow(() -> missing("no other node provides the agreed " + file.getFileName()));
    try {
      Files.deleteIfExists(file);
      DurableFile.create(file, bytes);
      DurableFile.sync(file.getParent());
    } catch (IOException e) {
      throw RestoreWorkspace.unusable(file, e);
    }
    return Optional.of(bytes);
  }

  /** Drops the content from memory. The file stays, because a slower member may request it. */
  void release() {
    offered = new byte[0];
  }

  private static boolean hasHash(byte[] bytes, String hash) {
    return bytes.length > 0 && Sha256.of(bytes).equals(hash);
  }

  private Optional<byte[]> saved() {
    try {
      return Optional.of(Files.readAllBytes(file));
    } catch (IOException e) {
      LOG.debug("this node has no {}: {}", file, e.toString());
      return Optional.empty();
    }
  }

  private byte[] download(NodeInfo node, String hash) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (int size = Questions.MAX_CONTENT_BYTES;
        size == Questions.MAX_CONTENT_BYTES && all.size() < MAX_BYTES; ) {
      Reply reply = questions.ask(node, topic, hash + " " + all.size(), PIECE).join();
      byte[] piece = new byte[reply.outcome() == Outcome.ANSWERED ? reply.bytes().remaining() : 0];
      reply.bytes().duplicate().get(piece);
      all.writeBytes(piece);
      size = piece.length;
    }
    return all.toByteArray();
  }

  private ByteBuffer piece(String question) throws E2dException {
    if (question.isEmpty()) {
      return ByteBuffer.allocate(0);
    }
    String[] words = question.split(" ", 2);
    if (words.length != 2 || !words[1].matches("\\d{1,8}")) {
      throw new E2dException(ErrorCode.BAD_USAGE, "core.restore", "", "not a valid request");
    }
    byte[] bytes =
        Optional.of(offered)
            .filter(own -> hasHash(own, words[0]))
            .or(() -> saved().filter(own -> hasHash(own, words[0])))
            .orElseThrow(() -> missing("has no such " + file.getFileName()));
    int from = Math.min(bytes.length, Integer.parseInt(words[1]));
    return ByteBuffer.wrap(bytes, from, Math.min(bytes.length - from, Questions.MAX_CONTENT_BYTES))
        .slice();
  }

  private static E2dException missing(String why) {
    return new E2dException(ErrorCode.UNREACHABLE, "core.restore", "", why);
  }

  @Override
  public void close() {
    answering.close();
  }
}
