package sh.crit.e2d.itests.chaos.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import sh.crit.e2d.itests.chaos.fault.Fault;

/** Chooses set-ups and rounds greedily, so that they bring many pairs that are still missing. */
public final class Covering {
  /** Each round leaves traces, and its audit reads all earlier writes. */
  private static final int ROUNDS_OF_A_SET_UP = 12;

  /** Most faults can only be played alone, so the others seldom are. */
  private static final int ALONE_ONE_IN = 6;

  /** A set-up is left when its best fault brings less than this share of what its first brought. */
  private static final double WORTHWHILE = 0.7;

  private final List<SetUp> setUps = new ArrayList<>();
  private final List<Round> rounds;
  private final Random random;
  private final Map<SetUp, List<Round>> possibleRounds = new HashMap<>();
  private final Map<String, MissingSettings> missing = new HashMap<>();
  private int firstGain;
  private int played;

  /**
   * Chooses among these set-ups and rounds. A round of one fault often gets a second from the list.
   */
  public Covering(List<SetUp> setUps, List<Round> rounds, PairLedger ledger, long seed) {
    this.random = new Random(seed);
    this.rounds = new ArrayList<>(rounds);
    for (SetUp setUp : SetUp.sample(setUps, random)) {
      List<Round> possible = possible(rounds, setUp);
      if (!possible.isEmpty()) {
        this.setUps.add(setUp);
        possibleRounds.put(setUp, possible);
      }
    }
    missAllPairs();
    rounds.forEach(round -> round.faults().forEach(f -> missingFor(f).remove(ledger.played(f))));
  }

  private void missAllPairs() {
    possibleRounds.forEach((setUp, possible) ->
        possible.forEach(round -> round.faults().forEach(f -> missingFor(f).add(setUp))));
  }

  private MissingSettings missingFor(Fault fault) {
    return missing.computeIfAbsent(fault.name(), name -> new MissingSettings());
  }

  private static List<Round> possible(List<Round> rounds, SetUp setUp) {
    return rounds.stream().filter(round -> round.obstacle(setUp).isEmpty()).toList();
  }

  /** Returns the set-up whose best rounds bring most. When nothing is missing, it begins again. */
  public SetUp nextSetUp() {
    if (isComplete()) {
      missAllPairs();
    }
    Collections.shuffle(setUps, random);
    firstGain = 0;
    played = 0;
    return setUps.stream()
        .map(setUp -> Map.entry(setUp, promise(setUp)))
        .max(Map.Entry.comparingByValue())
        .orElseThrow()
        .getKey();
  }

  /** Whether each pair of these set-ups and rounds is in the ledger, or has been chosen. */
  public boolean isComplete() {
    return missing.values().stream().allMatch(MissingSettings::isEmpty);
  }

  private int promise(SetUp setUp) {
    return possibleRounds.get(setUp).stream()
        .map(round -> gain(round, setUp))
        .sorted(Comparator.reverseOrder())
        .limit(ROUNDS_OF_A_SET_UP)
        .reduce(0, Integer::sum);
  }

  /** Returns the next round in that set-up; empty when another set-up would bring more. */
  public Optional<Round> nextRound(SetUp setUp) {
    Collections.shuffle(rounds, random);
    Comparator<Round> byGain = Comparator.comparingInt(round -> gain(round, setUp));
    Round first = Collections.max(possible(rounds, setUp), byGain);
    int gain = gain(first, setUp);
    if (played++ == ROUNDS_OF_A_SET_UP || gain < firstGain * WORTHWHILE) {
      return Optional.empty();
    }
    firstGain = Math.max(firstGain, gain);
    List<Round> pairs = possible(withAnother(first, setUp), setUp);
    Round chosen =
        pairs.isEmpty() || random.nextInt(ALONE_ONE_IN) == 0
            ? first
            : Collections.max(pairs, byGain);
    chosen.faults().forEach(fault -> missingFor(fault).remove(setUp.settings()));
    return Optional.of(chosen);
  }

  /** A fault that brings nothing is added only if it takes little time. */
  private List<Round> withAnother(Round round, SetUp setUp) {
    List<Round> pairs = new ArrayList<>();
    for (Round other : rounds) {
      boolean singles = round.faults().size() == 1 && other.faults().size() == 1;
      boolean pays =
          other.faults().get(0).isBrief() || gain(other, setUp) >= firstGain * WORTHWHILE;
      if (singles && pays && !other.equals(round)) {
        pairs.add(new Round(List.of(round.faults().get(0), other.faults().get(0))));
        pairs.add(new Round(List.of(other.faults().get(0), round.faults().get(0))));
      }
    }
    return pairs;
  }

  private int gain(Round round, SetUp setUp) {
    int gain = 0;
    for (Fault fault : round.faults()) {
      gain += missingFor(fault).gain(setUp);
    }
    return gain;
  }
}
