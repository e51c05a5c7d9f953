package sh.crit.e2d.itests.architecture;

import static java.util.stream.Collectors.joining;
import static javax.lang.model.element.Modifier.ABSTRACT;
import static javax.lang.model.element.Modifier.FINAL;
import static javax.lang.model.element.Modifier.PROTECTED;
import static javax.lang.model.element.Modifier.PUBLIC;
import static javax.lang.model.element.Modifier.SEALED;
import static javax.lang.model.element.Modifier.STATIC;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Target;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.Parameterizable;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;
import javax.lang.model.util.Types;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;
import org.osgi.annotation.versioning.Version;
import sh.crit.e2d.itests.architecture.ExportedApi.ExportedPackage;
import sh.crit.e2d.itests.architecture.ExportedApi.ExportedType;

/**
 * Reads the API of jars with the Java compiler. Unlike bnd's baseline, it sees type arguments,
 * checked exceptions and sealed types, each of which can break a user's code.
 */
final class ApiReader {

  /** The jar with the annotations of OSGi. */
  static final Path ANNOTATIONS =
      Path.of(
          URI.create(Export.class.getProtectionDomain().getCodeSource().getLocation().toString()));

  private static final Pattern EXPORT =
      Pattern.compile("([\\w.]+)(?:;version=\"([^\"]+)\"|;[^=]+=(?:\"[^\"]*\"|[^;,]*))*");
  private static final String PACKAGE_INFO = "/package-info.class";

  private final Elements elements;
  private final Types types;

  private ApiReader(JavacTask compiler) {
    elements = compiler.getElements();
    types = compiler.getTypes();
  }

  /** Reads what a jar exports. Its types may refer to those of the other jars. */
  static ExportedApi read(Path jar, Path... others) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (JarFile content = new JarFile(jar.toFile());
        StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      files.setLocationFromPaths(
          StandardLocation.CLASS_PATH,
          Stream.concat(Stream.of(jar, ANNOTATIONS), Stream.of(others)).toList());
      JavacTask task =
          (JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null, null);
      return new ApiReader(task).api(content);
    }
  }

  private ExportedApi api(JarFile jar) throws IOException {
    var headers = jar.getManifest().getMainAttributes();
    Map<String, String> versions =
        headers.getValue("Bundle-SymbolicName") == null
            ? exportsOfLibrary(jar)
            : exportsOfBundle(headers.getValue("Export-Package"));
    Map<String, ExportedPackage> packages = new TreeMap<>();
    versions.forEach((name, version) -> {
      Map<String, ExportedType> found = new TreeMap<>();
      Stream.ofNullable(elements.getPackageElement(name))
          .flatMap(ApiReader::typesIn)
          .forEach(type -> found.put(type.toString(), describe(type)));
      packages.put(name, new ExportedPackage(version, found));
    });
    return new ExportedApi(packages);
  }

  private static Map<String, String> exportsOfBundle(String header) {
    Map<String, String> versions = new TreeMap<>();
    Matcher export = EXPORT.matcher(header == null ? "" : header);
    while (export.find()) {
      versions.put(export.group(1), export.group(2) == null ? "0.0.0" : export.group(2));
    }
    return versions;
  }

  private Map<String, String> exportsOfLibrary(JarFile jar) {
    Map<String, String> versions = new TreeMap<>();
    jar.stream()
        .map(JarEntry::getName)
        .filter(name -> name.endsWith(PACKAGE_INFO))
        .map(name -> elements.getPackageElement(name.replace(PACKAGE_INFO, "").replace('/', '.')))
        .filter(each -> each.getAnnotation(Export.class) != null)
        .forEach(each -> {
          Version version = each.getAnnotation(Version.class);
          versions.put(each.toString(), version == null ? "0.0.0" : version.value());
        });
    return versions;
  }

  private static Stream<TypeElement> typesIn(Element owner) {
    return ElementFilter.typesIn(owner.getEnclosedElements()).stream()
        .filter(ApiReader::accessible)
        .flatMap(type -> Stream.concat(Stream.of(type), typesIn(type)));
  }

  private ExportedType describe(TypeElement type) {
    List<Element> members = members(type);
    boolean constructible =
        ElementFilter.constructorsIn(members).stream().anyMatch(ApiReader::accessible);
    boolean closed =
        is(type, FINAL) || is(type, SEALED) || type.getAnnotation(ProviderType.class) != null;
    boolean open = !closed && (constructible || type.getKind().isInterface());
    Set<String> offers = new HashSet<>(usesOfAnnotation(type));
    Set<String> demands = new HashSet<>();
    offers.add("the declaration " + signature(type));
    supertypes(type.asType())
        .filter(each -> accessible(types.asElement(each)))
        .forEach(each -> offers.add("the supertype " + each));
    type.getPermittedSubclasses().stream()
        .filter(each -> accessible(types.asElement(each)))
        .forEach(each -> offers.add("the subtype " + each));
    members.stream().filter(ApiReader::accessible).forEach(each -> offers.add(signature(each)));
    if (constructible && !is(type, ABSTRACT)) {
      offers.add("the ability to be instantiated");
    }
    if (open) {
      offers.add("the ability to be extended");
      for (ExecutableElement method : ElementFilter.methodsIn(members)) {
        if (is(method, ABSTRACT) && method.getDefaultValue() == null) {
          demands.add(signature(method));
        }
        if (type.getKind().isClass() && accessible(method) && !is(method, FINAL)) {
          offers.add("the ability to override " + method);
        }
      }
    }
    return new ExportedType(offers, demands, type.getAnnotation(ConsumerType.class) != null);
  }

  private static List<String> usesOfAnnotation(TypeElement type) {
    if (type.getKind() != ElementKind.ANNOTATION_TYPE) {
      return List.of();
    }
    Target target = type.getAnnotation(Target.class);
    return Stream.concat(
            Stream.of(target == null ? ElementType.values() : target.value())
                .map(place -> "the target " + place),
            type.getAnnotationMirrors().stream()
                .map(Object::toString)
                .filter(text ->
                    text.matches("@java.lang.annotation.(Retention|Repeatable|Inherited).*")))
        .toList();
  }

  private Stream<TypeMirror> supertypes(TypeMirror type) {
    return types.directSupertypes(type).stream()
        .flatMap(each -> Stream.concat(Stream.of(each), supertypes(each)));
  }

  /** Returns the constructors, fields and methods of a type, including those that it inherits. */
  private List<Element> members(TypeElement type) {
    List<Element> members = new ArrayList<>(elements.getAllMembers(type));
    members.removeIf(TypeElement.class::isInstance);
    List<ExecutableElement> methods = ElementFilter.methodsIn(members);
    for (ExecutableElement method : methods) {
      Element owner = method.getEnclosingElement();
      // The compiler also lists the static methods of interfaces, which nobody inherits.
      boolean foreign = is(method, STATIC) && owner.getKind().isInterface() && !owner.equals(type);
      if (foreign || methods.stream().anyMatch(other -> elements.overrides(other, method, type))) {
        members.remove(method);
      }
    }
    return members;
  }

  private String signature(Element element) {
    String start =
        (is(element, PROTECTED) ? "protected " : "") + (is(element, STATIC) ? "static " : "");
    if (element instanceof VariableElement field) {
      // The value of a constant is copied into the classes that use it.
      Object value = field.getConstantValue();
      return start
          + (is(field, FINAL) ? "final " : "")
          + field.asType()
          + " "
          + field
          + (value == null ? "" : " = " + value);
    }
    if (element instanceof ExecutableElement code) {
      String result = code.getKind() == ElementKind.METHOD ? code.getReturnType() + " " : "";
      return start + result + code + checkedExceptions(code) + bounds(code);
    }
    return start
        + element.getKind().name().toLowerCase(Locale.ROOT)
        + " "
        + element.asType()
        + bounds((TypeElement) element);
  }

  private String checkedExceptions(ExecutableElement code) {
    TypeMirror unchecked = elements.getTypeElement(RuntimeException.class.getName()).asType();
    String names =
        code.getThrownTypes().stream()
            .filter(each -> !types.isSubtype(each, unchecked))
            .map(Object::toString)
            .sorted()
            .collect(joining(", "));
    return names.isEmpty() ? "" : " throws " + names;
  }

  private static String bounds(Parameterizable element) {
    return element.getTypeParameters().stream()
        .map(each -> ", where " + each + " extends " + each.getBounds())
        .collect(joining());
  }

  private static boolean accessible(Element element) {
    return is(element, PUBLIC) || is(element, PROTECTED);
  }

  private static boolean is(Element element, Modifier modifier) {
    return element.getModifiers().contains(modifier);
  }
}
