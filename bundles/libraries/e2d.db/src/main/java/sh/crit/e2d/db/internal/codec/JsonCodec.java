package sh.crit.e2d.db.internal.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.db.codec.DocumentCodec;

/** Writes and parses JSON with Jackson's streaming API, without its object mapper. */
public final class JsonCodec implements DocumentCodec {
  /** The shared instance. It only caches buffers, so sharing it is safe. */
  public static final JsonCodec INSTANCE = new JsonCodec();

  /** The maximum total size in bytes of the documents that {@code decodeAll} parses together. */
  private static final int MAX_TOGETHER = 4 << 20;

  /** Matches any JSON escape. The group captures the digits of a surrogate. */
  private static final Pattern ESCAPE =
      Pattern.compile("\\\\(?:u([dD][89a-fA-F]\\p{XDigit}{2})|.)");

  /**
   * Holds the JSON factory. It is created on first use, so that {@code E2db.connect} can first
   * check whether Jackson is too old.
   */
  private static final class LazyFactory {
    /**
     * The JSON factory, without length limits: names, strings and numbers may be as long as a value
     * in etcd.
     */
    static final JsonFactory JSON =
        new JsonFactoryBuilder()
            .streamReadConstraints(
                StreamReadConstraints.builder()
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .build())
            .build();
  }

  private JsonCodec() {}

  @Override
  public String name() {
    return "json";
  }

  @Override
  public byte[] encode(Map<String, Object> document) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
    try (JsonGenerator out = LazyFactory.JSON.createGenerator(bytes)) {
      write(out, document);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void write(JsonGenerator out, Object value) throws IOException {
    switch (value) {
      case String text -> out.writeString(text);
      case Long number -> out.writeNumber(number);
      case Boolean truth -> out.writeBoolean(truth);
      case Double number -> out.writeNumber(number);
      case BigInteger number -> out.writeNumber(number);
      case Map<?, ?> map -> {
        out.writeStartObject();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          out.writeFieldName((String) entry.getKey());
          write(out, entry.getValue());
        }
        out.writeEndObject();
      }
      case List<?> list -> {
        out.writeStartArray();
        for (Object element : list) {
          write(out, element);
        }
        out.writeEndArray();
      }
      case null -> out.writeNull();
      default ->
          throw new IllegalArgumentException(
              "a document cannot contain a " + value.getClass().getName());
    }
  }

  @Override
  public Map<String, Object> decode(byte[] bytes) {
    try (JsonParser in = LazyFactory.JSON.createParser(bytes)) {
      return whole(in);
    } catch (IOException e) {
      return decode(bytes, e);
    }
  }

  /**
   * Parses a document again after a first attempt has failed. Older rows may have field names with
   * an unpaired surrogate. Jackson accepts those only if they are unescaped, and only if it parses
   * characters instead of bytes.
   */
  private Map<String, Object> decode(byte[] bytes, IOException failure) {
    try {
      CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
      try (JsonParser in = LazyFactory.JSON.createParser(unescapeSurrogates(text))) {
        return whole(in);
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("not JSON: " + failure.getMessage(), failure);
    }
  }

  private static String unescapeSurrogates(CharSequence json) {
    return ESCAPE
        .matcher(json)
        .replaceAll(escape ->
            escape.group(1) == null
                ? "$0"
                : Character.toString(Integer.parseInt(escape.group(1), 16)));
  }

  private static Map<String, Object> whole(JsonParser in) throws IOException {
    if (in.nextToken() != JsonToken.START_OBJECT) {
      throw new IllegalArgumentException("not a JSON object");
    }
    Map<String, Object> document = object(in);
    if (in.nextToken() != null) {
      throw new IllegalArgumentException("more than one JSON object");
    }
    return document;
  }

  /**
   * Parses several documents with one parser, because creating a parser takes as long as parsing a
   * small row.
   *
   * @param rows the encoded documents, at least one
   * @return empty if the rows are too large in total, or if one is invalid; the caller then passes
   *     each row to {@link #decode}, which reports any error
   */
  Optional<List<Map<String, Object>>> decodeAll(List<ByteString> rows) {
    int size = 1;
    for (ByteString row : rows) {
      size += row.size() + 1;
      if (size > MAX_TOGETHER) {
        return Optional.empty();
      }
    }
    List<Map<String, Object>> documents = new ArrayList<>(rows.size());
    try (JsonParser in = LazyFactory.JSON.createParser(array(rows, size))) {
      in.nextToken();
      while (in.nextToken() == JsonToken.START_OBJECT) {
        documents.add(object(in));
      }
      boolean whole = in.currentToken() == JsonToken.END_ARRAY && in.nextToken() == null;
      return whole && documents.size() == rows.size() ? Optional.of(documents) : Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static byte[] array(List<ByteString> rows, int size) {
    byte[] array = new byte[size];
    int at = 0;
    for (ByteString row : rows) {
      array[at] = (byte) (at == 0 ? '[' : ',');
      row.copyTo(array, at + 1);
      at += row.size() + 1;
    }
    array[at] = ']';
    return array;
  }

  private static Map<String, Object> object(JsonParser in) throws IOException {
    Map<String, Object> map = new LinkedHashMap<>();
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      Object value = value(in, in.nextToken());
      if (value != null) {
        map.put(name, value);
      }
    }
    return map;
  }

  private static Object value(JsonParser in, JsonToken token) throws IOException {
    return switch (token) {
      case VALUE_STRING -> in.getText();
      case VALUE_NUMBER_INT ->
          in.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? in.getBigIntegerValue()
              : (Object) in.getLongValue();
      case VALUE_NUMBER_FLOAT -> in.getDoubleValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      case START_OBJECT -> object(in);
      case START_ARRAY -> array(in);
      default -> throw new IllegalArgumentException("unexpected " + token);
    };
  }

  private static List<Object> array(JsonParser in) throws IOException {
    List<Object> list = new ArrayList<>();
    for (JsonToken token = in.nextToken(); token != JsonToken.END_ARRAY; token = in.nextToken()) {
      list.add(value(in, token));
    }
    return list;
  }
}
