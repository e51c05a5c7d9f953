package sh.crit.e2d.db.internal.go;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.GoTable;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.model.PlainValues;
import sh.crit.e2d.db.internal.model.Struct;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Pages;

/**
 * Reads the rows of a table written by e2db for Go. The rows are stored under {@code
 * /NAMESPACE/MODEL/}, alongside {@code _index}, which holds the indexes, and {@code _table}, which
 * holds the table's description, lock and last sequence number.
 */
public final class GoImport {
  private static final Logger LOGGER = LoggerFactory.getLogger(GoImport.class);
  private static final byte[] ENCRYPTED = "ENCRYPTED:".getBytes(StandardCharsets.US_ASCII);
  private static final Pattern OTHERS =
      Pattern.compile("_table|(_table|_index)/.*", Pattern.DOTALL);
  private static final Pattern SEQUENCE = Pattern.compile("_table/[^/]+/last");
  private static final String HASH = "SHA-512/256";
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  private final GoTable source;
  private final Struct type;
  private final ByteString prefix;
  private boolean warnedOfUnknownFields;
  private long lastNumber;

  /**
   * @param type the Java type of the rows
   */
  public GoImport(GoTable source, Struct type) {
    this.source = source;
    this.type = type;
    String namespace = source.namespace().replaceAll("^/+|/+$", "");
    this.prefix =
        ByteString.copyFromUtf8(
            (namespace.isEmpty() ? "/" : "/" + namespace + "/") + source.model() + "/");
  }

  /**
   * Reads all rows.
   *
   * @param rows receives each row as a Java object
   * @return the number of rows
   * @throws E2dbException NOT_FOUND if there is no such table; BAD_DATA, BAD_VALUE, WRONG_SECRET
   */
  public long read(Etcd etcd, Consumer<Object> rows) {
    boolean[] found = new boolean[1];
    long count =
        Pages.walk(
            etcd,
            OpenTable.below(prefix),
            false,
            page -> {
              found[0] |= !page.isEmpty();
              page.stream().filter(kv -> is(SEQUENCE, kv)).forEach(this::noteNumber);
              List<KeyValue> ofRows = page.stream().filter(kv -> !is(OTHERS, kv)).toList();
              ofRows.forEach(kv -> rows.accept(row(kv)));
              return ofRows.size();
            });
    if (!found[0]) {
      throw new E2dbException(
          Reason.NOT_FOUND,
          source.model(),
          "e2db for Go has no table at " + prefix.toStringUtf8() + "; check namespace and type");
    }
    return count;
  }

  /**
   * Returns the last sequence number that was assigned to a row, or 0 if there is none. Valid after
   * {@link #read}.
   */
  public long lastNumber() {
    return lastNumber;
  }

  private boolean is(Pattern kind, KeyValue stored) {
    return kind.matcher(stored.getKey().substring(prefix.size()).toStringUtf8()).matches();
  }

  private void noteNumber(KeyValue stored) {
    try {
      lastNumber = Math.max(lastNumber, Long.parseLong(stored.getValue().toStringUtf8()));
    } catch (NumberFormatException e) {
      throw new E2dbException(
          Reason.BAD_DATA,
          source.model(),
          stored.getKey().toStringUtf8() + " is not a number; correct or delete it",
          e);
    }
  }

  private Object row(KeyValue stored) {
    byte[] bytes = stored.getValue().toByteArray();
    try {
      Object read = GobReader.read(isEncrypted(bytes) ? decrypt(bytes, tableKey()) : bytes);
      Map<?, ?> values = PlainValues.promoted(type, (Map<?, ?>) read);
      List<String> unknown = PlainValues.unknown(type, values);
      if (!warnedOfUnknownFields && !unknown.isEmpty()) {
        warnedOfUnknownFields = true;
        LOGGER.warn("{} has no fields for {} of the Go type", type.java().getSimpleName(), unknown);
      }
      return type.fromDocument(PlainValues.document(type, open(values)));
    } catch (IllegalArgumentException | ClassCastException e) {
      throw new E2dbException(
          Reason.BAD_DATA,
          source.model(),
          "the row " + stored.getKey().toStringUtf8() + " " + e.getMessage(),
          e);
    }
  }

  private Map<?, ?> open(Map<?, ?> values) {
    Map<Object, Object> open = new LinkedHashMap<>(values);
    open.replaceAll((name, value) ->
        value instanceof byte[] bytes && isEncrypted(bytes) ? decrypt(bytes, fieldKey()) : value);
    return open;
  }

  private static boolean isEncrypted(byte[] bytes) {
    return bytes.length > ENCRYPTED.length
        && Arrays.equals(bytes, 0, ENCRYPTED.length, ENCRYPTED, 0, ENCRYPTED.length);
  }

  private byte[] fieldKey() {
    return hash(given(source.secretKey(), "withSecretKey"));
  }

  /**
   * Derives the table's encryption key as the Go library does: appends the hash of an empty input
   * to the configured key, and takes the first 32 bytes.
   */
  private byte[] tableKey() {
    byte[] given = given(source.tableKey(), "withTableKey");
    byte[] key = Arrays.copyOf(given, Math.max(given.length, KEY_BYTES));
    byte[] rest = hash(new byte[0]);
    if (given.length < KEY_BYTES) {
      System.arraycopy(rest, 0, key, given.length, KEY_BYTES - given.length);
    }
    return Arrays.copyOf(key, KEY_BYTES);
  }

  private byte[] given(Optional<byte[]> key, String method) {
    return key.orElseThrow(() ->
        new E2dbException(
            Reason.WRONG_SECRET,
            source.model(),
            "is encrypted; pass the key to GoTable." + method));
  }

  private static byte[] hash(byte[] bytes) {
    try {
      return MessageDigest.getInstance(HASH).digest(bytes);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("each Java has " + HASH, e);
    }
  }

  private byte[] decrypt(byte[] sealed, byte[] key) {
    int begin = ENCRYPTED.length + NONCE_BYTES;
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          Cipher.DECRYPT_MODE,
          new SecretKeySpec(key, "AES"),
          new GCMParameterSpec(TAG_BITS, sealed, ENCRYPTED.length, NONCE_BYTES));
      return cipher.doFinal(sealed, begin, sealed.length - begin);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new E2dbException(
          Reason.WRONG_SECRET, source.model(), "was encrypted with another key, or is damaged", e);
    }
  }
}
