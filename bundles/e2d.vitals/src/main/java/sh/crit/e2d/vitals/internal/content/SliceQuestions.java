package sh.crit.e2d.vitals.internal.content;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.etcd.client.EtcdRecords;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.KeyAt;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Slice;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;

/**
 * Asks other nodes whether a slice (a range of database records) is the same in their database
 * files, and answers such questions.
 *
 * <p>The asking node sends its digest of the slice and gets a one-word answer. No node can request
 * a digest, because the digest of a single record would allow guessing the record's value offline.
 */
final class SliceQuestions implements AutoCloseable {
  /** The size of a slice. Reading this many bytes takes a few dozen milliseconds. */
  static final long BYTES = 8 << 20;

  static final String COMPARE = "content.compare";
  private static final String KEYS = "content.keys";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_NAME_LENGTH = 4096;

  private final Questions questions;
  private final EtcdRecords records;
  private final Consumer<Match> answered;
  private final List<Gossip.Subscription> topics;

  /**
   * Limits concurrent reads, so that a stalled disk cannot block all threads that answer questions.
   */
  private final Semaphore readers = new Semaphore(2);

  /** The result of comparing a slice with another node's. */
  enum Match {
    SAME,
    DIFFERENT,
    /** The other node's database file is damaged in this range. */
    DAMAGED,
    BUSY,
    /** The other node's file does not have all these revisions yet. */
    BEHIND,
    /** The two files are at different stages of a compaction. */
    COMPACTING,
    UNKNOWN
  }

  SliceQuestions(Questions questions, EtcdRecords records, Consumer<Match> answered) {
    this.questions = questions;
    this.records = records;
    this.answered = answered;
    this.topics =
        List.of(
            questions.answer(COMPARE, Questions.Asker.ANYBODY, this::answerMatch),
            questions.answer(KEYS, Questions.Asker.CLUSTER, this::answerKeys));
  }

  CompletableFuture<Match> compare(NodeInfo peer, Position from, Slice own) {
    return questions
        .ask(peer, COMPARE, Question.of(from, own).text(), TIMEOUT)
        .thenApply(SliceQuestions::match);
  }

  private static Match match(Questions.Reply reply) {
    return switch (reply.outcome()) {
      case ANSWERED ->
          Stream.of(Match.values())
              .filter(match -> match.name().equals(reply.text()))
              .findAny()
              .orElse(Match.UNKNOWN);
      case REFUSED -> Match.BUSY;
      case UNKNOWN, SILENT -> Match.UNKNOWN;
    };
  }

  /**
   * Returns the first keys that a peer has in the range of a slice. Returns no keys if gossip is
   * unencrypted.
   */
  List<KeyAt> keys(NodeInfo peer, Position from, Slice own) {
    Questions.Reply reply =
        questions.ask(peer, KEYS, Question.of(from, own).text(), TIMEOUT).join();
    return reply
        .text()
        .lines()
        .filter(line ->
            reply.outcome() == Questions.Outcome.ANSWERED
                && line.matches("[1-9]\\d{0,17} [0-9a-f]+"))
        .map(line -> line.split(" ", 2))
        .filter(words -> words[1].length() % 2 == 0)
        .limit(Slice.MOST_KEYS)
        .map(words ->
            new KeyAt(Bytes.of(HexFormat.of().parseHex(words[1])), Long.parseLong(words[0])))
        .toList();
  }

  private String answerMatch(String text) throws E2dException {
    Question question = Question.parse(text);
    Match match = question.match(read(question));
    answered.accept(match);
    return match.name();
  }

  private String answerKeys(String text) throws E2dException {
    return read(Question.parse(text)).firstKeys().stream()
        .filter(key -> key.name().size() <= MAX_NAME_LENGTH)
        .map(key -> key.revision() + " " + HexFormat.of().formatHex(key.name().toArray()))
        .collect(Collectors.joining("\n"));
  }

  private Slice read(Question question) throws E2dException {
    if (!readers.tryAcquire()) {
      throw new E2dException(ErrorCode.REFUSED_FOR_NOW, COMPARE, "", "is reading for other nodes");
    }
    try {
      return records.slice(question.from(), question.to(), Long.MAX_VALUE, 4 * BYTES);
    } finally {
      readers.release();
    }
  }

  @Override
  public void close() {
    topics.forEach(Gossip.Subscription::close);
  }

  /**
   * A request to compare a slice, with the asking node's digest of that slice.
   *
   * @param compacted the asking node's compacted revision; -1 while a compaction is running
   */
  private record Question(Position from, Position to, long compacted, String digest) {
    static Question of(Position from, Slice own) {
      return new Question(from, own.end(), own.settled() ? own.compacted() : -1, own.digest());
    }

    static Question parse(String text) throws E2dException {
      if (!text.matches("(\\d{1,18} ){4}-?\\d{1,18} [0-9a-f]{64}")) {
        throw new E2dException(
            ErrorCode.BAD_USAGE, COMPARE, "", "does not understand the question");
      }
      String[] words = text.split(" ", -1);
      long[] numbers = Stream.of(words).limit(5).mapToLong(Long::parseLong).toArray();
      return new Question(
          new Position(numbers[0], numbers[1]),
          new Position(numbers[2], numbers[3]),
          numbers[4],
          words[5]);
    }

    String text() {
      return "%s %s %s %s %s %s"
          .formatted(from.revision(), from.change(), to.revision(), to.change(), compacted, digest);
    }

    Match match(Slice own) {
      if (!own.damage().isEmpty()) {
        return Match.DAMAGED;
      }
      if (own.end().equals(to) && own.digest().equals(digest)) {
        return Match.SAME;
      }
      if (new Position(own.revision() + 1, 0).isBefore(to)) {
        return Match.BEHIND;
      }
      return own.settled() && own.compacted() == compacted ? Match.DIFFERENT : Match.COMPACTING;
    }
  }
}
