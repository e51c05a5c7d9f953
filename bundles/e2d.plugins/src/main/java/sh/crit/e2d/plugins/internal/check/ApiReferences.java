package sh.crit.e2d.plugins.internal.check;

import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.invoke.MethodType;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * Finds the API types and members that a plugin's classes use but this e2d version lacks. The OSGi
 * framework compares only packages, so such a plugin would start, and fail much later.
 */
final class ApiReferences {
  private static final Logger LOG = LoggerFactory.getLogger(ApiReferences.class);
  private static final Pattern API_TYPE =
      Pattern.compile("sh/crit/e2d/(?:api|spi)/\\w+/[A-Z][\\w$]*");

  /** The class loader of the class path, which has both e2d.api and e2d.spi. */
  private static final ClassLoader API = ErrorCode.class.getClassLoader();

  private final SortedSet<String> missing = new TreeSet<>();

  /** Checks the references of one class. */
  void add(byte[] classFile) {
    // Skip classes that do not mention e2d. Most classes in a plugin belong to its libraries.
    if (!new String(classFile, StandardCharsets.ISO_8859_1).contains("sh/crit/e2d/")) {
      return;
    }
    try {
      for (PoolEntry entry : ClassFile.of().parse(classFile).constantPool()) {
        switch (entry) {
          case Utf8Entry text ->
              API_TYPE.matcher(text).results().forEach(name -> load(name.group()));
          case MemberRefEntry member -> check(member);
          default -> {}
        }
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      LOG.debug("the references of a class cannot be read", e);
    }
  }

  /** Returns the names of all missing types and members. */
  Set<String> missing() {
    return missing;
  }

  private void check(MemberRefEntry member) {
    String owner = member.owner().asInternalName();
    if (API_TYPE.matcher(owner).matches()) {
      String name = member.name().stringValue();
      load(owner)
          .filter(type -> signatures(type).noneMatch((name + member.type())::equals))
          .ifPresent(type ->
              missing.add(
                  name.equals("<init>")
                      ? "a constructor of " + type.getName()
                      : type.getName() + "." + name));
    }
  }

  private Optional<Class<?>> load(String internalName) {
    String name = internalName.replace('/', '.');
    try {
      return Optional.of(Class.forName(name, false, API));
    } catch (ClassNotFoundException e) {
      missing.add(name);
      return Optional.empty();
    }
  }

  /** Returns the name and descriptor of each member, including the inherited ones. */
  private static Stream<String> signatures(Class<?> type) {
    Class<?> parent = type.isInterface() ? Object.class : type.getSuperclass();
    return Stream.of(
            Stream.of(type.getDeclaredFields())
                .map(each -> each.getName() + each.getType().descriptorString()),
            Stream.of(type.getDeclaredConstructors())
                .map(each -> "<init>" + descriptor(void.class, each.getParameterTypes())),
            Stream.of(type.getDeclaredMethods())
                .map(each ->
                    each.getName() + descriptor(each.getReturnType(), each.getParameterTypes())),
            Stream.concat(Stream.ofNullable(parent), Stream.of(type.getInterfaces()))
                .flatMap(ApiReferences::signatures))
        .flatMap(members -> members);
  }

  private static String descriptor(Class<?> result, Class<?>[] parameters) {
    return MethodType.methodType(result, parameters).descriptorString();
  }
}
