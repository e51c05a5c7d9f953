package sh.crit.e2d.db.internal.query;

import java.lang.invoke.SerializedLambda;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Locale;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Property;

/** Finds the names of fields that are given as method references. */
public final class GetterNames {
  /**
   * Caches the field name by class. Java creates one class for each method reference in the code,
   * and that class always refers to the same method.
   */
  private static final ClassValue<String[]> KNOWN =
      new ClassValue<>() {
        @Override
        protected String[] computeValue(Class<?> type) {
          return new String[1];
        }
      };

  /** Describes a valid field argument, for error messages. */
  public static final String GIVE =
      "a field as a reference to its method, like User::email, or by its name as a string";

  private GetterNames() {}

  /** A property that is given by name. */
  public record Path<T, V>(String name) implements Property<T, V> {
    private static final long serialVersionUID = 1L;

    @Override
    public V apply(T row) {
      throw new UnsupportedOperationException("only names a field, and cannot read it");
    }
  }

  /**
   * Returns the name of the field.
   *
   * @throws E2dbException BAD_QUERY if the argument is not a method reference
   */
  public static String of(Property<?, ?> property) {
    if (property == null) {
      throw none(null);
    }
    if (property instanceof Path<?, ?> path) {
      return path.name();
    }
    String[] known = KNOWN.get(property.getClass());
    return known[0] == null ? read(property, known) : known[0];
  }

  private static String read(Property<?, ?> property, String[] known) {
    try {
      Method writeReplace = property.getClass().getDeclaredMethod("writeReplace");
      writeReplace.setAccessible(true);
      if (writeReplace.invoke(property) instanceof SerializedLambda lambda) {
        if (lambda.getCapturedArgCount() == 1) {
          return ofKotlin(lambda.getCapturedArg(0));
        }
        known[0] = field(lambda, property.getClass().getClassLoader());
        return known[0];
      }
      throw none(null);
    } catch (InaccessibleObjectException e) {
      throw new E2dbException(
          Reason.BAD_QUERY,
          "",
          "a method reference cannot be read; open package "
              + property.getClass().getPackageName()
              + " in module-info.java, or give the field's name as a string",
          e);
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw e instanceof E2dbException own ? own : none(e);
    }
  }

  /**
   * Returns the name of a Kotlin property. Kotlin wraps a property reference in a lambda that
   * captures it. The name is not cached, because one lambda class may capture different references.
   */
  private static String ofKotlin(Object reference) throws ReflectiveOperationException {
    // Throws unless the object is a property reference: other objects may have getName, but not
    // getSignature.
    reference.getClass().getMethod("getSignature");
    return (String) reference.getClass().getMethod("getName").invoke(reference);
  }

  private static String field(SerializedLambda lambda, ClassLoader loader)
      throws ClassNotFoundException {
    String method = lambda.getImplMethodName();
    if (method.contains("lambda$")) {
      throw none(null);
    }
    Class<?> owner = Class.forName(lambda.getImplClass().replace('/', '.'), false, loader);
    if (Arrays.stream(owner.getDeclaredFields()).anyMatch(one -> one.getName().equals(method))) {
      return method;
    }
    for (String prefix : new String[] {"get", "is"}) {
      if (method.length() > prefix.length()
          && method.startsWith(prefix)
          && Character.isUpperCase(method.charAt(prefix.length()))) {
        String rest = method.substring(prefix.length());
        return rest.substring(0, 1).toLowerCase(Locale.ROOT) + rest.substring(1);
      }
    }
    return method;
  }

  private static E2dbException none(Throwable cause) {
    return new E2dbException(Reason.BAD_QUERY, "", "this is not a field; pass " + GIVE, cause);
  }
}
