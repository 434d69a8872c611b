package io.balsa.spring.internal.advice;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.asm.ConstantDynamic;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/**
 * Follows the operand stack through the byte code of one method, to find the calls whose receiver is certainly {@code
 * this}. A value that has passed through a variable or a field, or that is {@code this} on only one of two paths, does
 * not count.
 */
abstract class ThisTracker extends MethodVisitor {
    /**
     * Whether each slot holds {@code this}, top first. Slots below the known ones do not. Null where no code falls
     * through.
     */
    private List<Boolean> stack = new ArrayList<>();

    private final Map<Label, List<Boolean>> atTargets = new HashMap<>();
    private boolean isFirstLocalThis = true;

    ThisTracker() {
        super(SpringAsmInfo.ASM_VERSION);
    }

    /** @param signature the name and the descriptor of the method */
    abstract void onCall(String signature, boolean isSpecial);

    /** A method reference that is bound to {@code this}. */
    abstract void onReference(String signature);

    private List<Boolean> stack() {
        if (stack == null) {
            stack = new ArrayList<>();
        }
        return stack;
    }

    private boolean isThis(int depth) {
        return depth < stack().size() && stack().get(depth);
    }

    private void replace(int popped, int pushed) {
        stack().subList(0, Math.min(popped, stack().size())).clear();
        for (int i = 0; i < pushed; i++) {
            stack().add(0, false);
        }
    }

    /** Copies the top slots to below the given number of slots. */
    private void duplicate(int count, int below) {
        while (stack().size() < below) {
            stack().add(false);
        }
        stack().addAll(below, List.copyOf(stack().subList(0, count)));
    }

    private void jumpTo(Label target) {
        atTargets.merge(target, new ArrayList<>(stack()), ThisTracker::merged);
    }

    private static List<Boolean> merged(List<Boolean> one, List<Boolean> other) {
        List<Boolean> both = new ArrayList<>();
        for (int i = 0; i < Math.min(one.size(), other.size()); i++) {
            both.add(one.get(i) && other.get(i));
        }
        return both;
    }

    @Override
    public void visitLabel(Label label) {
        List<Boolean> jumped = atTargets.remove(label);
        if (jumped != null) {
            stack = stack == null ? jumped : merged(stack, jumped);
        }
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        boolean comparesTwo = opcode >= Opcodes.IF_ICMPEQ && opcode <= Opcodes.IF_ACMPNE;
        replace(opcode == Opcodes.GOTO ? 0 : comparesTwo ? 2 : 1, 0);
        jumpTo(target);
        if (opcode == Opcodes.GOTO) {
            stack = null;
        }
    }

    @Override
    public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... targets) {
        visitLookupSwitchInsn(otherwise, null, targets);
    }

    @Override
    public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] targets) {
        replace(1, 0);
        jumpTo(otherwise);
        Stream.of(targets).forEach(this::jumpTo);
        stack = null;
    }

    @Override
    public void visitVarInsn(int opcode, int index) {
        switch (opcode) {
            case Opcodes.ALOAD -> stack().add(0, index == 0 && isFirstLocalThis);
            case Opcodes.ILOAD, Opcodes.FLOAD -> replace(0, 1);
            case Opcodes.LLOAD, Opcodes.DLOAD -> replace(0, 2);
            default -> {
                replace(opcode == Opcodes.LSTORE || opcode == Opcodes.DSTORE ? 2 : 1, 0);
                isFirstLocalThis &= index != 0;
            }
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        int arguments = argumentSlots(descriptor);
        boolean hasReceiver = opcode != Opcodes.INVOKESTATIC;
        if (hasReceiver && isThis(arguments)) {
            onCall(name + descriptor, opcode == Opcodes.INVOKESPECIAL);
        }
        replace(
                arguments + (hasReceiver ? 1 : 0),
                Type.getReturnType(descriptor).getSize());
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... constants) {
        int captured = argumentSlots(descriptor);
        for (Object constant : constants) {
            if (captured > 0 && isThis(captured - 1) && constant instanceof Handle handle) {
                onReference(handle.getName() + handle.getDesc());
            }
        }
        replace(captured, Type.getReturnType(descriptor).getSize());
    }

    private static int argumentSlots(String descriptor) {
        return Stream.of(Type.getArgumentTypes(descriptor))
                .mapToInt(Type::getSize)
                .sum();
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        int size = Type.getType(descriptor).getSize();
        switch (opcode) {
            case Opcodes.GETSTATIC -> replace(0, size);
            case Opcodes.PUTSTATIC -> replace(size, 0);
            case Opcodes.GETFIELD -> replace(1, size);
            default -> replace(1 + size, 0);
        }
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        if (opcode != Opcodes.CHECKCAST) {
            replace(opcode == Opcodes.NEW ? 0 : 1, 1);
        }
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        replace(opcode == Opcodes.NEWARRAY ? 1 : 0, 1);
    }

    @Override
    public void visitLdcInsn(Object value) {
        boolean isWide = value instanceof Long || value instanceof Double;
        replace(0, value instanceof ConstantDynamic constant ? constant.getSize() : isWide ? 2 : 1);
    }

    @Override
    public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
        replace(dimensions, 1);
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode >= Opcodes.DUP && opcode <= Opcodes.DUP_X2) {
            duplicate(1, 1 + opcode - Opcodes.DUP);
        } else if (opcode >= Opcodes.DUP2 && opcode <= Opcodes.DUP2_X2) {
            duplicate(2, 2 + opcode - Opcodes.DUP2);
        } else if (opcode == Opcodes.SWAP) {
            duplicate(1, 2);
            replace(1, 0);
        } else if ((opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN) || opcode == Opcodes.ATHROW) {
            stack = null;
        } else {
            // No other instruction computes a result from this, so only the change of the depth matters.
            int growth = growthOf(opcode);
            replace(Math.max(0, -growth), Math.max(0, growth));
        }
    }

    private static int growthOf(int opcode) {
        return switch (opcode) {
            case Opcodes.LCONST_0, Opcodes.LCONST_1, Opcodes.DCONST_0, Opcodes.DCONST_1 -> 2;
            case Opcodes.I2L, Opcodes.I2D, Opcodes.F2L, Opcodes.F2D -> 1;
            case Opcodes.NOP, Opcodes.LALOAD, Opcodes.DALOAD, Opcodes.ARRAYLENGTH -> 0;
            case Opcodes.INEG, Opcodes.LNEG, Opcodes.FNEG, Opcodes.DNEG -> 0;
            case Opcodes.I2F, Opcodes.L2D, Opcodes.F2I, Opcodes.D2L, Opcodes.I2B, Opcodes.I2C, Opcodes.I2S -> 0;
            case Opcodes.POP2, Opcodes.LAND, Opcodes.LOR, Opcodes.LXOR -> -2;
            case Opcodes.LADD, Opcodes.LSUB, Opcodes.LMUL, Opcodes.LDIV, Opcodes.LREM -> -2;
            case Opcodes.DADD, Opcodes.DSUB, Opcodes.DMUL, Opcodes.DDIV, Opcodes.DREM -> -2;
            case Opcodes.LCMP, Opcodes.DCMPL, Opcodes.DCMPG -> -3;
            case Opcodes.IASTORE, Opcodes.FASTORE, Opcodes.AASTORE -> -3;
            case Opcodes.BASTORE, Opcodes.CASTORE, Opcodes.SASTORE -> -3;
            case Opcodes.LASTORE, Opcodes.DASTORE -> -4;
            default -> opcode <= Opcodes.FCONST_2 ? 1 : -1;
        };
    }
}
