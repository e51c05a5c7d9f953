package sh.crit.e2d.db.internal.model;

import java.lang.annotation.Annotation;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbConfig.Converter;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Encrypted;
import sh.crit.e2d.db.Expires;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Increment;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.Required;
import sh.crit.e2d.db.Unique;
import sh.crit.e2d.db.Version;

/**
 * Reads the fields of a class, and of the classes embedded in it. Use an instance once, from one
 * thread.
 */
final class TypeReader {
  private static final Logger LOGGER = LoggerFactory.getLogger(TypeReader.class);
  private static final Set<Class<?>> LISTS = Set.of(List.class, Collection.class);
  private static final List<Class<? extends Annotation>> ANNOTATIONS =
      List.of(
          Id.class,
          Increment.class,
          Index.class,
          Unique.class,
          Required.class,
          Version.class,
          Expires.class,
          Encrypted.class);

  /** The classes that are currently being read, outermost first. */
  private final Set<Class<?>> open = new LinkedHashSet<>();

  private final Map<Class<?>, Converter<?, ?>> converters;

  TypeReader(Map<Class<?>, Converter<?, ?>> converters) {
    this.converters = converters;
  }

  Struct read(Class<?> type) {
    if (!open.add(type)) {
      throw bad(
          type,
          "",
          "contains itself, through "
              + open.stream().map(Class::getSimpleName).toList()
              + "; store the other row's key instead");
    }
    try {
      List<FieldModel> fields = new ArrayList<>();
      Set<String> names = new HashSet<>();
      List<Field> all = fieldsOf(type);
      for (Field field : all) {
        String name = storedName(type, field, all.subList(fields.size() + 1, all.size()));
        if (!names.add(name)) {
          throw bad(type, name, "is also the name of a hidden field; rename one of the two");
        }
        fields.add(field(type, field, name));
      }
      if (fields.isEmpty()) {
        throw bad(type, "", "has no fields to store; add some, or remove it");
      }
      return new Struct(type, maker(type), List.copyOf(fields));
    } finally {
      open.remove(type);
    }
  }

  /**
   * Returns the stored name of a field. A field that is hidden by a subclass's field is prefixed
   * with the name of its class.
   */
  private static String storedName(Class<?> type, Field field, List<Field> outer) {
    if (outer.stream().noneMatch(other -> other.getName().equals(field.getName()))) {
      return field.getName();
    }
    String owner = field.getDeclaringClass().getSimpleName();
    if (ANNOTATIONS.stream().anyMatch(one -> field.getAnnotationsByType(one).length > 0)) {
      throw bad(
          type,
          field.getName(),
          "hides a field of " + owner + " that has annotations; rename one of the two fields");
    }
    return owner + "_" + field.getName();
  }

  private static List<Field> fieldsOf(Class<?> type) {
    Deque<Class<?>> line = new ArrayDeque<>();
    for (Class<?> at = type; at != null && at != Object.class; at = at.getSuperclass()) {
      line.push(at);
    }
    Map<Boolean, List<Field>> byStored =
        line.stream()
            .flatMap(at -> Arrays.stream(at.getDeclaredFields()))
            .filter(field -> !field.isSynthetic())
            .collect(Collectors.partitioningBy(TypeReader::isStored));
    byStored.get(false).forEach(field -> mustBePlain(type, field));
    return type.isRecord()
        ? Arrays.stream(type.getRecordComponents()).map(c -> field(type, c)).toList()
        : byStored.get(true);
  }

  private static boolean isStored(Field field) {
    return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
  }

  private static void mustBePlain(Class<?> type, Field field) {
    for (Class<? extends Annotation> annotation : ANNOTATIONS) {
      if (field.getAnnotationsByType(annotation).length > 0) {
        throw bad(
            type,
            field.getName(),
            "has @%s, but static and transient fields are not stored; remove one of the two"
                .formatted(annotation.getSimpleName()));
      }
    }
  }

  private static Field field(Class<?> type, RecordComponent component) {
    try {
      return type.getDeclaredField(component.getName());
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("a record component without its field", e);
    }
  }

  private FieldModel field(Class<?> owner, Field field, String name) {
    if (name.startsWith("_") || name.indexOf('.') >= 0) {
      throw bad(owner, name, "names that begin with _ are reserved; rename the field");
    }
    open(owner, name, field);
    ValueType type = type(owner, name, field.getGenericType());
    boolean id = field.isAnnotationPresent(Id.class);
    boolean required = id || field.isAnnotationPresent(Required.class);
    Required wish = field.getAnnotation(Required.class);
    boolean nonZero = wish != null && wish.nonZero();
    if (wish != null && !nonZero && field.getType().isPrimitive()) {
      warn(owner, name, "is primitive and never null; remove @Required, or add nonZero = true");
    }
    if (nonZero) {
      mustHaveZero(owner, field, type);
    }
    if (required && type instanceof ContainerType.OfOptional) {
      throw bad(owner, name, "is both optional and required; choose one");
    }
    return new FieldModel(
        name,
        field,
        id ? Scalars.inKey(type) : type,
        required || field.getType().isPrimitive(),
        field.isAnnotationPresent(Encrypted.class),
        nonZero);
  }

  private static void mustHaveZero(Class<?> owner, Field field, ValueType type) {
    if (Stream.of(Increment.class, Version.class).anyMatch(field::isAnnotationPresent)) {
      throw bad(owner, field.getName(), "gets its number from e2db; remove nonZero");
    }
    if (!ZeroValues.exist(type)) {
      throw bad(
          owner, field.getName(), "is " + type.name() + ", which has no zero; remove nonZero");
    }
  }

  private ValueType type(Class<?> owner, String field, Type type) {
    if (type instanceof Class<?> plain) {
      return plain(owner, field, plain);
    }
    if (type instanceof WildcardType wildcard && wildcard.getLowerBounds().length == 0) {
      // Kotlin compiles "var roles: List<Role>" to a field of the type List<? extends Role>.
      return type(owner, field, wildcard.getUpperBounds()[0]);
    }
    if (type instanceof ParameterizedType generic) {
      Type[] of = generic.getActualTypeArguments();
      Object raw = generic.getRawType();
      if (raw == Optional.class) {
        return new ContainerType.OfOptional(type(owner, field, of[0]));
      }
      if (raw == Set.class || LISTS.contains(raw)) {
        return new ContainerType.OfCollection(type(owner, field, of[0]), raw == Set.class);
      }
      if (raw == Map.class && of[0] == String.class) {
        return new ContainerType.OfMap(type(owner, field, of[1]));
      }
      if (converters.containsKey(raw)) {
        return ConvertedTypes.scalar(converters.get(raw));
      }
    }
    throw unsupported(owner, field, type);
  }

  private ValueType plain(Class<?> owner, String field, Class<?> type) {
    if (converters.containsKey(type)) {
      return ConvertedTypes.scalar(converters.get(type));
    }
    Optional<Scalar> scalar = Scalars.of(type);
    if (scalar.isPresent()) {
      return scalar.get();
    }
    String pack = type.getPackageName();
    if (type.isInterface()
        || type.isArray()
        || type.isPrimitive()
        || Modifier.isAbstract(type.getModifiers())
        || pack.startsWith("java.")
        || pack.startsWith("javax.")) {
      throw unsupported(owner, field, type);
    }
    Struct embedded = read(type);
    for (FieldModel inner : embedded.fields()) {
      if (inner.encrypted()) {
        throw bad(
            type,
            inner.name(),
            "is embedded, but only whole fields of a row can be encrypted; put"
                + " @Encrypted on the field that contains it");
      }
    }
    return embedded;
  }

  private static E2dbException unsupported(Class<?> owner, String field, Type type) {
    if (field.endsWith("$delegate")) {
      return bad(owner, field, "a delegated property cannot be stored; add @delegate:Transient");
    }
    return bad(
        owner,
        field,
        type.getTypeName()
            + " cannot be stored; use a primitive type or its box, String, BigInteger, BigDecimal,"
            + " byte[], UUID, URI, Path, InetAddress, ZoneId, an enum, a type of java.time, a"
            + " record or class of such fields, or an Optional, List, Set or Map<String, …> of one"
            + " of them, or define its stored form with E2dbConfig.withConverter");
  }

  private static Constructor<?> maker(Class<?> type) {
    Class<?>[] parameters =
        type.isRecord()
            ? Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new)
            : new Class<?>[0];
    if (type.getEnclosingClass() != null && !Modifier.isStatic(type.getModifiers())) {
      throw bad(type, "", "is an inner class; make it static, or a record");
    }
    try {
      Constructor<?> maker = type.getDeclaredConstructor(parameters);
      open(type, "", maker);
      return maker;
    } catch (NoSuchMethodException e) {
      throw bad(
          type,
          "",
          "has no constructor without parameters; add one, or make it a record. In Kotlin, give"
              + " every property a default value, and avoid value classes. With Lombok, add"
              + " @NoArgsConstructor(force = true) and @AllArgsConstructor");
    }
  }

  private static void open(Class<?> owner, String field, AccessibleObject member) {
    try {
      member.setAccessible(true);
    } catch (InaccessibleObjectException e) {
      throw bad(
          owner,
          field,
          "is not accessible to e2db; open package "
              + owner.getPackageName()
              + " in module-info.java");
    }
  }

  /**
   * Warns of a declaration that has no effect. It is not an error, so that existing applications
   * keep working.
   */
  static void warn(Class<?> type, String field, String what) {
    LOGGER.warn("{}", bad(type, field, what).getMessage());
  }

  static E2dbException bad(Class<?> type, String field, String what) {
    return new E2dbException(
        Reason.BAD_MODEL,
        field.isEmpty() ? type.getSimpleName() : type.getSimpleName() + "." + field,
        what);
  }
}
