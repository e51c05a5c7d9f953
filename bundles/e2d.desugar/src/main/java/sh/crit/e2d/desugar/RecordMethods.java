package sh.crit.e2d.desugar;

import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;

import java.util.List;
import java.util.Objects;
import org.objectweb.asm.Label;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.RecordComponentNode;

/** Writes a record's {@code equals} and {@code hashCode}, with the results of Java's own. */
final class RecordMethods {
  private static final Type OBJECTS = Type.getType(Objects.class);
  private static final Method EQUALS = Method.getMethod("boolean equals(Object, Object)");
  private static final Method HASH_CODE = Method.getMethod("int hashCode(Object)");

  private final Type self;
  private final List<RecordComponentNode> components;
  private final GeneratorAdapter code;

  private RecordMethods(ClassNode owner, Method method) {
    self = Type.getObjectType(owner.name);
    components = Objects.requireNonNullElse(owner.recordComponents, List.of());
    code =
        new GeneratorAdapter(ACC_PRIVATE | ACC_STATIC | ACC_SYNTHETIC, method, null, null, owner);
  }

  static boolean replaces(InvokeDynamicInsnNode call) {
    return call.bsm.getOwner().equals("java/lang/runtime/ObjectMethods")
        && (call.name.equals("equals") || call.name.equals("hashCode"));
  }

  /** Adds a static method to the record, and returns its call. */
  static MethodInsnNode add(ClassNode owner, InvokeDynamicInsnNode call) {
    Method method = new Method("record$" + call.name, call.desc);
    RecordMethods writer = new RecordMethods(owner, method);
    if (call.name.equals("equals")) {
      writer.writeEquals();
    } else {
      writer.writeHashCode();
    }
    writer.code.endMethod();
    return new MethodInsnNode(Opcodes.INVOKESTATIC, owner.name, method.getName(), call.desc);
  }

  private void writeEquals() {
    Label different = new Label();
    code.loadArg(1);
    code.instanceOf(self);
    code.ifZCmp(GeneratorAdapter.EQ, different);
    for (RecordComponentNode component : components) {
      load(0, component);
      load(1, component);
      code.invokeStatic(OBJECTS, EQUALS);
      code.ifZCmp(GeneratorAdapter.EQ, different);
    }
    code.push(true);
    code.returnValue();
    code.mark(different);
    code.visitFrame(
        Opcodes.F_NEW, 2, new Object[] {self.getInternalName(), "java/lang/Object"}, 0, null);
    code.push(false);
    code.returnValue();
  }

  private void writeHashCode() {
    code.push(0);
    for (RecordComponentNode component : components) {
      code.push(31);
      code.math(GeneratorAdapter.MUL, Type.INT_TYPE);
      load(0, component);
      code.invokeStatic(OBJECTS, HASH_CODE);
      code.math(GeneratorAdapter.ADD, Type.INT_TYPE);
    }
    code.returnValue();
  }

  /** Boxes primitives, because records compare and hash them as their wrappers do. */
  private void load(int argument, RecordComponentNode component) {
    Type type = Type.getType(component.descriptor);
    code.loadArg(argument);
    code.checkCast(self);
    code.getField(self, component.name, type);
    code.valueOf(type);
  }
}
