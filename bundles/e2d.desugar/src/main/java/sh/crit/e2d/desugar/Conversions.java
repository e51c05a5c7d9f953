package sh.crit.e2d.desugar;

import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;

/** The conversions between the types of a functional interface and those of a lambda's body. */
final class Conversions {
  private static final Type CHARACTER = Type.getType(Character.class);

  private Conversions() {}

  /** Converts the value on the stack. One that nobody wants stays there, which a return allows. */
  static void convert(GeneratorAdapter code, Type from, Type to) {
    if (from.equals(to) || to.equals(Type.VOID_TYPE)) {
      return;
    }
    if (isPrimitive(from) && isPrimitive(to)) {
      code.cast(from, to);
    } else if (isPrimitive(from)) {
      code.valueOf(from);
    } else if (from.equals(CHARACTER) && isPrimitive(to)) {
      // The only wrapper that is widened although it is no Number.
      code.unbox(Type.CHAR_TYPE);
      code.cast(Type.CHAR_TYPE, to);
    } else {
      // For a reference type this is a cast.
      code.unbox(to);
      if (to.equals(Type.BYTE_TYPE) || to.equals(Type.SHORT_TYPE)) {
        code.cast(Type.INT_TYPE, to);
      }
    }
  }

  private static boolean isPrimitive(Type type) {
    return type.getSort() < Type.ARRAY;
  }
}
