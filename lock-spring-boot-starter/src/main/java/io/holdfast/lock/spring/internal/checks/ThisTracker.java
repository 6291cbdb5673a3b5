package io.holdfast.lock.spring.internal.checks;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.asm.ConstantDynamic;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/**
 * Follows the bean through the instructions of one method, and collects the calls that receive it.
 * It knows of each slot of the operand stack and of each local variable only whether it certainly
 * holds the bean. Where two paths meet, that must be so on both. It makes one pass, so it ignores
 * backward jumps.
 *
 * <p>It can follow a parameter in the same way. A property of the parameter then counts as the
 * parameter, and so does its boxed value.
 */
final class ThisTracker extends MethodVisitor implements Opcodes {

  /**
   * A method, as one call enters it.
   *
   * @param owner the internal name of its class
   * @param signature its name and descriptor
   * @param beanSlots the slots of its arguments that hold the bean. A receiver is in slot 0
   */
  record Body(String owner, String signature, Set<Integer> beanSlots) {
    String name() {
      return signature.substring(0, signature.indexOf('('));
    }
  }

  /**
   * A call, or the creation of a lambda or a method reference.
   *
   * @param isDispatched whether the bean's class selects the method, unlike in {@code super.run()}
   */
  record Call(Body target, boolean isDispatched, CallSite site) {}

  /** The slots that hold the bean. Those of the stack count from its bottom. */
  private record Frame(int height, BitSet stack, BitSet locals) {}

  private final Body body;
  private final boolean followsParameter;
  private final IntFunction<CallSite> sites;
  private final Set<String> members;
  private final Consumer<Call> calls;
  private final Map<Label, Frame> frames = new HashMap<>();

  private BitSet stack = new BitSet();
  private BitSet locals = new BitSet();
  private int height;
  private boolean isReachable = true;
  private int line;

  /**
   * Creates the visitor of one method.
   *
   * @param sites returns the call site for a line of the method
   * @param members the fields and getters that give the followed value. It adds the fields in which
   *     inner classes keep the bean
   */
  ThisTracker(
      Body body,
      boolean followsParameter,
      IntFunction<CallSite> sites,
      Set<String> members,
      Consumer<Call> calls) {
    super(SpringAsmInfo.ASM_VERSION);
    this.followsParameter = followsParameter;
    this.body = body;
    this.sites = sites;
    this.members = members;
    this.calls = calls;
  }

  // ---- the stack

  /** Pushes slots with other values than the bean, or pops slots if the number is negative. */
  private void grow(int slots) {
    int before = height;
    height = Math.max(0, height + slots);
    stack.clear(Math.min(before, height), Math.max(before, height));
  }

  private void push(int slots, boolean isBean) {
    grow(slots);
    stack.set(height - 1, isBean);
  }

  /** Pops slots, and returns them with the deepest first, as a called method gets them. */
  private BitSet pop(int slots) {
    BitSet popped = height < slots ? new BitSet() : stack.get(height - slots, height);
    grow(-slots);
    return popped;
  }

  private void pushAll(int slots, BitSet values) {
    for (int i = 0; i < slots; i++) {
      push(1, values.get(i));
    }
  }

  /** Inserts a copy of the top slots below the skipped ones. */
  private void duplicate(int slots, int skipped) {
    BitSet top = pop(slots);
    BitSet below = pop(skipped);
    pushAll(slots, top);
    pushAll(skipped, below);
    pushAll(slots, top);
  }

  // ---- calls

  @Override
  public void visitMethodInsn(
      int opcode, String owner, String name, String descriptor, boolean isInterface) {
    BitSet arguments = invoke(descriptor, opcode != INVOKESTATIC);
    int resultSlots = Type.getReturnType(descriptor).getSize();
    boolean hasOneInput =
        Type.getArgumentTypes(descriptor).length == (opcode == INVOKESTATIC ? 1 : 0);
    if (followsParameter
        && hasOneInput
        && resultSlots > 0
        && (!arguments.isEmpty() || members.contains(owner + "." + name))) {
      stack.set(height - 1);
    }
    add(owner, name + descriptor, arguments, opcode == INVOKEVIRTUAL || opcode == INVOKEINTERFACE);
  }

  @Override
  public void visitInvokeDynamicInsn(
      String name, String descriptor, Handle bootstrap, Object... constants) {
    BitSet captured = invoke(descriptor, /* hasReceiver= */ false);
    if (bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory")
        && constants[1] instanceof Handle lambda
        && lambda.getTag() != H_NEWINVOKESPECIAL) {
      boolean isVirtual =
          lambda.getTag() == H_INVOKEVIRTUAL || lambda.getTag() == H_INVOKEINTERFACE;
      add(lambda.getOwner(), lambda.getName() + lambda.getDesc(), captured, isVirtual);
    }
  }

  /** Replaces the arguments by the result, and returns them. */
  private BitSet invoke(String descriptor, boolean hasReceiver) {
    int slotsWithReceiver = Type.getArgumentsAndReturnSizes(descriptor) >> 2;
    BitSet arguments = pop(hasReceiver ? slotsWithReceiver : slotsWithReceiver - 1);
    grow(Type.getReturnType(descriptor).getSize());
    return arguments;
  }

  private void add(String owner, String signature, BitSet arguments, boolean isVirtual) {
    // An inner class of an inner class reaches the bean through its outer object.
    boolean createsInner =
        ClassFiles.isNested(owner, body.owner)
            && signature.startsWith("<init>(L" + body.owner + ";");
    if (!arguments.isEmpty() || createsInner) {
      Body target =
          new Body(owner, signature, arguments.stream().boxed().collect(Collectors.toSet()));
      calls.accept(new Call(target, isVirtual && arguments.get(0), sites.apply(line)));
    }
  }

  // ---- variables and fields

  @Override
  public void visitVarInsn(int opcode, int index) {
    switch (opcode) {
      // An argument stays the bean, because a Kotlin coroutine restores it from its continuation.
      case ALOAD -> push(1, locals.get(index) || body.beanSlots.contains(index));
      case ILOAD, FLOAD -> push(1, holdsParameter(index));
      // A value with two slots is marked in the second.
      case LLOAD, DLOAD -> push(2, holdsParameter(index + 1));
      case LSTORE, DSTORE -> locals.set(index + 1, pop(2).get(1));
      default -> locals.set(index, pop(1).get(0));
    }
  }

  private boolean holdsParameter(int slot) {
    return followsParameter && (locals.get(slot) || body.beanSlots.contains(slot));
  }

  /** Only the compiler's fields count: one of the application may get the proxy later. */
  @Override
  public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
    int size = Type.getType(descriptor).getSize();
    switch (opcode) {
      case GETSTATIC -> grow(size);
      case PUTSTATIC -> grow(-size);
      case GETFIELD -> {
        boolean isOfParameter = pop(1).get(0) && followsParameter;
        push(size, isOfParameter || members.contains(owner + "." + name));
      }
      default -> {
        if (pop(1 + size).get(1) && name.startsWith("this$")) {
          members.add(owner + "." + name);
        }
      }
    }
  }

  // ---- branches

  @Override
  public void visitJumpInsn(int opcode, Label target) {
    if (opcode != GOTO) {
      grow(opcode >= IF_ICMPEQ && opcode <= IF_ACMPNE ? -2 : -1);
    }
    jumpTo(target);
    isReachable = opcode != GOTO;
  }

  @Override
  public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] cases) {
    switchTo(cases, otherwise);
  }

  @Override
  public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... cases) {
    switchTo(cases, otherwise);
  }

  private void switchTo(Label[] cases, Label otherwise) {
    grow(-1);
    Stream.of(cases).forEach(this::jumpTo);
    visitJumpInsn(GOTO, otherwise);
  }

  private void jumpTo(Label target) {
    Frame frame =
        frames.computeIfAbsent(
            target, any -> new Frame(height, (BitSet) stack.clone(), (BitSet) locals.clone()));
    frame.stack.and(stack);
    frame.locals.and(locals);
  }

  @Override
  public void visitLabel(Label label) {
    if (isReachable) {
      jumpTo(label);
    }
    // Nothing jumps to a handler, which begins with its exception on the stack.
    Frame frame =
        Objects.requireNonNullElseGet(
            frames.remove(label), () -> new Frame(1, new BitSet(), new BitSet()));
    height = frame.height;
    stack = frame.stack;
    locals = frame.locals;
    isReachable = true;
  }

  // ---- other instructions, which only move the stack (JVMS 6.5)

  @Override
  public void visitInsn(int opcode) {
    switch (opcode) {
      case DUP, DUP_X1, DUP_X2 -> duplicate(1, opcode - DUP);
      case DUP2, DUP2_X1, DUP2_X2 -> duplicate(2, opcode - DUP2);
      case SWAP -> {
        duplicate(1, 1);
        grow(-1);
      }
      case IRETURN, LRETURN, FRETURN, DRETURN, ARETURN, RETURN, ATHROW -> isReachable = false;
      case LCONST_0, LCONST_1, DCONST_0, DCONST_1 -> grow(2);
      case I2L, I2D, F2L, F2D -> grow(1);
      case NOP, LALOAD, DALOAD, ARRAYLENGTH, INEG, LNEG, FNEG, DNEG -> {}
      case I2F, L2D, F2I, D2L, I2B, I2C, I2S -> {}
      case LADD, DADD, LSUB, DSUB, LMUL, DMUL, LDIV, DDIV, LREM, DREM -> grow(-2);
      case POP2, LAND, LOR, LXOR -> grow(-2);
      case IASTORE, FASTORE, AASTORE, BASTORE, CASTORE, SASTORE, LCMP, DCMPL, DCMPG -> grow(-3);
      case LASTORE, DASTORE -> grow(-4);
      default -> grow(opcode <= FCONST_2 ? 1 : -1); // A constant, or one slot is consumed.
    }
  }

  @Override
  public void visitLdcInsn(Object value) {
    if (value instanceof ConstantDynamic dynamic) {
      grow(dynamic.getSize());
    } else {
      grow(value instanceof Long || value instanceof Double ? 2 : 1);
    }
  }

  @Override
  public void visitTypeInsn(int opcode, String type) {
    if (opcode == INSTANCEOF) {
      grow(-1);
    }
    if (opcode == INSTANCEOF || opcode == NEW) {
      grow(1);
    }
  }

  @Override
  public void visitIntInsn(int opcode, int operand) {
    grow(opcode == NEWARRAY ? 0 : 1);
  }

  @Override
  public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
    grow(1 - dimensions);
  }

  @Override
  public void visitLineNumber(int number, Label start) {
    line = number;
  }
}
