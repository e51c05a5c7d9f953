package sh.crit.e2d.db.internal.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.codec.DocumentCodec;
import sh.crit.e2d.db.internal.codec.RowCodec;
import sh.crit.e2d.db.internal.codec.Sealer;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.key.Layout;
import sh.crit.e2d.db.internal.model.ModelReader;
import sh.crit.e2d.db.internal.model.TableModel;
import sh.crit.e2d.db.internal.schema.TableState;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;

/** etcd visits each key of a range, also when it returns only the last ones. */
class RangeReaderTest {
  record Event(@Id int id) {}

  private final NavigableSet<ByteString> stored = new TreeSet<>(KeyBytes.ORDER);
  private final OpenTable table = table();
  private final AccessPath all =
      new AccessPath(Optional.empty(), List.of(OpenTable.below(table.rows())), IndexGaps.NONE);
  private int visited;
  private int sorted;

  private static OpenTable table() {
    TableModel model = ModelReader.read(Event.class, Map.of());
    RowCodec codec = new RowCodec(model, DocumentCodec.json(), new Sealer(List.of()), Map.of());
    return new OpenTable(
        model,
        Layout.persistent("test"),
        codec,
        new TableState(1, Set.of(), List.of(), TableState.Others.NONE));
  }

  private void add(int number) {
    stored.add(table.row(ByteString.copyFromUtf8("%09d".formatted(number))));
  }

  private List<ByteString> last(int count) {
    RangeReader reader = new RangeReader(table, new Visits(), all, true, count);
    List<ByteString> found = new ArrayList<>();
    while (found.size() < count && reader.hasNext()) {
      reader.next().forEach(kv -> found.add(kv.getKey()));
    }
    return found.subList(0, Math.min(count, found.size()));
  }

  @Test
  void whoAsksForTheLastRowsAgainVisitsFewOthers() {
    Random random = new Random(7);
    for (int i = 0; i < 10_000; i++) {
      add(i);
    }
    for (int round = 0; round < 300; round++) {
      int count = 1 + random.nextInt(20);
      visited = 0;

      List<ByteString> found = last(count);

      assertEquals(stored.descendingSet().stream().limit(count).toList(), found);
      if (round > 0 && random.nextInt(4) > 0) {
        add(10_000 + round);
      } else {
        stored.remove(found.get(random.nextInt(found.size())));
      }
    }
    visited = 0;
    last(20);
    visited = 0;
    last(20);
    assertTrue(visited < 100, visited + " keys were visited");
  }

  @ParameterizedTest
  @ValueSource(strings = {"%09d", "%d", "2026-11-24T08:00:00.%09dZ+row", "%x+ä", "ä%d"})
  void etcdSortsFewRowsForTheFirstWhoAsks(String form) {
    for (int i = 0; i < 30_003; i++) {
      stored.add(table.row(ByteString.copyFromUtf8(form.formatted(i))));
    }
    for (int count : new int[] {20, 1, 700}) {
      sorted = 0;
      assertEquals(stored.descendingSet().stream().limit(count).toList(), last(count));
      assertTrue(sorted < 2000, sorted + " rows were sorted");
    }
  }

  @Test
  void theLastOfAnyKeysAreFound() {
    Random random = new Random(3);
    for (int round = 0; round < 40; round++) {
      for (int i = 0; i < 200; i++) {
        String key = Character.toString(random.nextInt('+', 0x500));
        stored.add(table.row(ByteString.copyFromUtf8(key + random.nextInt(1000))));
      }
      int count = 1 + random.nextInt(1500);
      assertEquals(stored.descendingSet().stream().limit(count).toList(), last(count));
    }
  }

  /** Answers as etcd does. */
  private final class Visits implements Reader {
    @Override
    public List<RangeResponse> ranges(OpenTable of, List<RangeRequest.Builder> requests) {
      return requests.stream().map(this::answer).toList();
    }

    private RangeResponse answer(RangeRequest.Builder request) {
      NavigableSet<ByteString> range =
          stored.subSet(request.getKey(), true, request.getRangeEnd(), false);
      visited += range.size();
      boolean more = range.size() > request.getLimit();
      RangeResponse.Builder answer =
          RangeResponse.newBuilder().setCount(range.size()).setMore(more);
      boolean backwards = request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
      sorted += backwards ? range.size() : 0;
      (backwards ? range.descendingSet() : range)
          .stream()
              .limit(request.getLimit())
              .forEach(key -> answer.addKvs(KeyValue.newBuilder().setKey(key)));
      return answer.build();
    }

    @Override
    public void rely(OpenTable of, RangeRequest.Builder request, RangeResponse answer) {}

    @Override
    public List<RangeResponse> keys(OpenTable of, List<ByteString> keys) {
      return ranges(of, keys.stream().map(key -> KeyRange.of(key).counted()).toList());
    }

    @Override
    public TableState state(OpenTable of) {
      return of.state();
    }

    @Override
    public long revision() {
      return 1;
    }

    @Override
    public long cluster() {
      return 1;
    }

    @Override
    public Map<ByteString, Map<String, Object>> pending(OpenTable of) {
      return Map.of();
    }
  }
}
