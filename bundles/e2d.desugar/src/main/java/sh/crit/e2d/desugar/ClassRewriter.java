package sh.crit.e2d.desugar;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Replaces dynamic calls with static calls of the same descriptor, so that the stack map frames
 * stay valid. What it does not know, such as a serializable lambda, it leaves as it is.
 */
final class ClassRewriter {
  private final Map<String, ClassNode> classes = new LinkedHashMap<>();
  private final Map<String, LambdaClass> lambdas = new TreeMap<>();

  private ClassRewriter() {}

  /**
   * Returns the classes and the generated ones, by their internal names.
   *
   * @param originals whole nests of classes, by their internal names
   */
  static Map<String, byte[]> rewrite(Map<String, byte[]> originals) {
    ClassRewriter rewriter = new ClassRewriter();
    originals.forEach(
        (name, bytes) -> {
          ClassNode node = new ClassNode();
          new ClassReader(bytes).accept(node, 0);
          rewriter.classes.put(name, node);
        });
    rewriter.classes.values().forEach(rewriter::replaceCalls);
    Map<String, byte[]> result = new LinkedHashMap<>();
    rewriter.classes.forEach(
        (name, node) -> {
          ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
          node.accept(writer);
          result.put(name, writer.toByteArray());
        });
    rewriter.lambdas.values().forEach(type -> result.put(type.name(), type.toByteArray()));
    return result;
  }

  private void replaceCalls(ClassNode owner) {
    for (MethodNode method : List.copyOf(owner.methods)) {
      for (AbstractInsnNode instruction : method.instructions.toArray()) {
        if (instruction instanceof InvokeDynamicInsnNode call) {
          if (LambdaClass.replaces(call)) {
            method.instructions.set(call, lambdaClass(owner, call).add(call));
          } else if (RecordMethods.replaces(call)) {
            method.instructions.set(call, RecordMethods.add(owner, call));
          }
        }
      }
    }
  }

  /** The class joins the nest, because the bodies of lambdas are private methods. */
  private LambdaClass lambdaClass(ClassNode owner, InvokeDynamicInsnNode call) {
    ClassNode host = classes.get(Objects.requireNonNullElse(owner.nestHostClass, owner.name));
    return lambdas.computeIfAbsent(
        host.name + " " + LambdaClass.kind(call),
        key -> {
          int number = host.nestMembers == null ? 0 : host.nestMembers.size();
          String name = host.name + "$$Lambda" + number;
          host.visitNestMember(name);
          return new LambdaClass(name, host, call);
        });
  }
}
