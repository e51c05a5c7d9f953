package sh.crit.e2d.desugar;

import static org.objectweb.asm.Opcodes.ACC_FINAL;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SUPER;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;

/**
 * The class for all lambdas of one nest that implement one interface, because each class that is
 * loaded costs time too. An instance has the number of its lambda and the values that it captured.
 */
final class LambdaClass {
  private static final Type OBJECT = Type.getType(Object.class);
  private static final Type VALUES = Type.getType(Object[].class);
  private static final Method CONSTRUCTOR = Method.getMethod("void <init>(int, Object[])");

  private final Type self;
  private final Method implemented;
  private final ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_FRAMES);
  private final List<InvokeDynamicInsnNode> calls = new ArrayList<>();

  LambdaClass(String name, ClassNode host, InvokeDynamicInsnNode first) {
    self = Type.getObjectType(name);
    implemented = new Method(first.name, ((Type) first.bsmArgs[0]).getDescriptor());
    String[] interfaces = {Type.getReturnType(first.desc).getInternalName()};
    int access = ACC_FINAL | ACC_SUPER | ACC_SYNTHETIC;
    writer.visit(host.version, access, name, null, OBJECT.getInternalName(), interfaces);
    writer.visitNestHost(host.name);
  }

  /** Whether the call makes a lambda without serialization, marker interfaces and bridges. */
  static boolean replaces(InvokeDynamicInsnNode call) {
    return call.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory")
        && call.bsm.getName().equals("metafactory")
        && ((Handle) call.bsmArgs[1]).getTag() != Opcodes.H_INVOKESPECIAL;
  }

  /** Returns what lambdas must have in common to share a class. */
  static String kind(InvokeDynamicInsnNode call) {
    return Type.getReturnType(call.desc) + call.name + call.bsmArgs[0];
  }

  String name() {
    return self.getInternalName();
  }

  /** Adds a lambda, and returns the call of its factory. */
  MethodInsnNode add(InvokeDynamicInsnNode call) {
    int number = calls.size();
    calls.add(call);
    Method factory = new Method("create" + number, call.desc);
    GeneratorAdapter code = new GeneratorAdapter(ACC_STATIC, factory, null, null, writer);
    code.newInstance(self);
    code.dup();
    code.push(number);
    Type[] captured = factory.getArgumentTypes();
    code.push(captured.length);
    code.newArray(OBJECT);
    for (int i = 0; i < captured.length; i++) {
      code.dup();
      code.push(i);
      code.loadArg(i);
      code.valueOf(captured[i]);
      code.arrayStore(OBJECT);
    }
    code.invokeConstructor(self, CONSTRUCTOR);
    code.returnValue();
    code.endMethod();
    return new MethodInsnNode(Opcodes.INVOKESTATIC, name(), factory.getName(), call.desc);
  }

  /** Completes the class. */
  byte[] toByteArray() {
    writeConstructor();
    GeneratorAdapter code = new GeneratorAdapter(ACC_PUBLIC, implemented, null, null, writer);
    Label[] cases = calls.stream().map(call -> new Label()).toArray(Label[]::new);
    code.loadThis();
    code.getField(self, "number", Type.INT_TYPE);
    code.visitTableSwitchInsn(0, cases.length - 1, cases[0], cases);
    for (int number = 0; number < cases.length; number++) {
      code.mark(cases[number]);
      writeCall(code, calls.get(number));
    }
    code.endMethod();
    return writer.toByteArray();
  }

  private void writeConstructor() {
    writer.visitField(ACC_PRIVATE | ACC_FINAL, "number", "I", null, null);
    writer.visitField(ACC_PRIVATE | ACC_FINAL, "captured", VALUES.getDescriptor(), null, null);
    GeneratorAdapter code = new GeneratorAdapter(ACC_PRIVATE, CONSTRUCTOR, null, null, writer);
    code.loadThis();
    code.invokeConstructor(OBJECT, Method.getMethod("void <init>()"));
    code.loadThis();
    code.loadArg(0);
    code.putField(self, "number", Type.INT_TYPE);
    code.loadThis();
    code.loadArg(1);
    code.putField(self, "captured", VALUES);
    code.returnValue();
    code.endMethod();
  }

  /** Calls the body with the captured values and the arguments, as LambdaMetafactory specifies. */
  private void writeCall(GeneratorAdapter code, InvokeDynamicInsnNode call) {
    Handle body = (Handle) call.bsmArgs[1];
    Type owner = Type.getObjectType(body.getOwner());
    List<Type> parameters = new ArrayList<>(Arrays.asList(Type.getArgumentTypes(body.getDesc())));
    Type result = Type.getReturnType(body.getDesc());
    if (body.getTag() == Opcodes.H_NEWINVOKESPECIAL) {
      code.newInstance(owner);
      code.dup();
      result = owner;
    } else if (body.getTag() != Opcodes.H_INVOKESTATIC) {
      parameters.add(0, owner);
    }
    Type[] captured = Type.getArgumentTypes(call.desc);
    for (int i = 0; i < captured.length; i++) {
      code.loadThis();
      code.getField(self, "captured", VALUES);
      code.push(i);
      code.arrayLoad(OBJECT);
      Conversions.convert(code, OBJECT, parameters.get(i));
    }
    Type[] given = implemented.getArgumentTypes();
    Type[] enforced = ((Type) call.bsmArgs[2]).getArgumentTypes();
    for (int i = 0; i < given.length; i++) {
      code.loadArg(i);
      Conversions.convert(code, given[i], enforced[i]);
      Conversions.convert(code, enforced[i], parameters.get(captured.length + i));
    }
    code.visitMethodInsn(
        opcode(body), body.getOwner(), body.getName(), body.getDesc(), body.isInterface());
    Conversions.convert(code, result, implemented.getReturnType());
    code.returnValue();
  }

  private static int opcode(Handle body) {
    return switch (body.getTag()) {
      case Opcodes.H_INVOKESTATIC -> Opcodes.INVOKESTATIC;
      case Opcodes.H_INVOKEVIRTUAL -> Opcodes.INVOKEVIRTUAL;
      case Opcodes.H_INVOKEINTERFACE -> Opcodes.INVOKEINTERFACE;
      case Opcodes.H_NEWINVOKESPECIAL -> Opcodes.INVOKESPECIAL;
      default -> throw new IllegalArgumentException("not the body of a lambda: " + body);
    };
  }
}
