package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import sh.crit.e2d.db.Filter.Comparison;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.key.Parts;
import sh.crit.e2d.db.internal.model.FieldPath;

/**
 * A filter that is bound to a table: its field names are resolved, and its values are encoded as
 * key parts, the sortable form that they have in etcd keys.
 */
public sealed interface BoundFilter {
  /** Whether a row matches. */
  boolean matches(Map<String, Object> document);

  /**
   * Returns a text that identifies the filter. Equal filters have the same text in every process.
   */
  String identity();

  /** A comparison. */
  record Compare(FieldPath field, Comparison comparison, List<ByteString> parts, String words)
      implements BoundFilter {
    @Override
    public boolean matches(Map<String, Object> document) {
      return comparison == Comparison.CONTAINS
          ? field.parts(document).contains(parts.get(0))
          : accepts(field.part(document));
    }

    /** Whether one encoded field value satisfies this comparison. */
    boolean accepts(ByteString part) {
      return switch (comparison) {
        case EQ, IN, CONTAINS -> parts.contains(part);
        case NE -> !parts.contains(part);
        case STARTS_WITH -> startsWith(part);
        case LT, LE, GT, GE -> ordered(part);
      };
    }

    @Override
    public String identity() {
      return field.name()
          + " "
          + comparison
          + " "
          + parts.size()
          + " "
          + KeyBytes.join(parts).toStringUtf8();
    }

    private boolean startsWith(ByteString part) {
      return !part.equals(Parts.NULL) && part.startsWith(parts.get(0));
    }

    private boolean ordered(ByteString part) {
      if (part.equals(Parts.NULL) || parts.get(0).equals(Parts.NULL)) {
        return false;
      }
      int order = KeyBytes.ORDER.compare(part, parts.get(0));
      return switch (comparison) {
        case LT -> order < 0;
        case LE -> order <= 0;
        case GT -> order > 0;
        default -> order >= 0;
      };
    }

    @Override
    public String toString() {
      return words;
    }
  }

  /** A conjunction: all filters must match. An empty one matches every row. */
  record And(List<BoundFilter> of) implements BoundFilter {
    @Override
    public boolean matches(Map<String, Object> document) {
      for (BoundFilter test : of) {
        if (!test.matches(document)) {
          return false;
        }
      }
      return true;
    }

    @Override
    public String toString() {
      return of.stream().map(BoundFilter::toString).collect(Collectors.joining(" and "));
    }

    @Override
    public String identity() {
      return of.stream().map(BoundFilter::identity).collect(Collectors.joining("&", "(", ")"));
    }
  }

  /** A disjunction: at least one filter must match. */
  record Or(List<BoundFilter> of) implements BoundFilter {
    @Override
    public boolean matches(Map<String, Object> document) {
      for (BoundFilter test : of) {
        if (test.matches(document)) {
          return true;
        }
      }
      return false;
    }

    @Override
    public String toString() {
      return of.stream().map(BoundFilter::toString).collect(Collectors.joining(" or ", "(", ")"));
    }

    @Override
    public String identity() {
      return of.stream().map(BoundFilter::identity).collect(Collectors.joining("|", "(", ")"));
    }
  }

  /** A negation: matches the rows that the filter does not match. */
  record Not(BoundFilter of) implements BoundFilter {
    @Override
    public boolean matches(Map<String, Object> document) {
      return !of.matches(document);
    }

    @Override
    public String toString() {
      return "not (" + of + ")";
    }

    @Override
    public String identity() {
      return "!" + of.identity();
    }
  }
}
