package io.balsa.spring.internal.advice;

import io.balsa.raft.logging.Log;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * Finds calls of a class to its own methods in its byte code. Such calls do not go through Spring's proxy. A method that also gets another
 * object of the same class, such as the proxy from a field, is left out, because it probably calls that object.
 */
final class SelfCalls extends ClassVisitor {
    private static final Log LOG = Log.of(SelfCalls.class);

    private final Class<?> type;
    private final String internalName;
    private final Set<String> callees;
    private final Set<String> found = new LinkedHashSet<>();

    private SelfCalls(Class<?> type, Set<String> callees) {
        super(SpringAsmInfo.ASM_VERSION);
        this.type = type;
        this.internalName = Type.getInternalName(type);
        this.callees = callees;
    }

    /** Each call, as messages name it: {@code Orders.close calls Orders.charge}. */
    static Set<String> of(Class<?> type, Collection<Method> callees) {
        SelfCalls calls = new SelfCalls(
                type,
                callees.stream()
                        .map(method -> method.getName() + Type.getMethodDescriptor(method))
                        .collect(Collectors.toSet()));
        try (InputStream code = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            if (code != null) {
                new ClassReader(code).accept(calls, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        } catch (IOException | RuntimeException e) {
            // The class was made at run time, or for a newer JVM than Spring knows.
            LOG.debug("can't read the class {}, so calls from it to its own methods are not checked", type, e);
        }
        return calls.found;
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, String signature, String[] exceptions) {
        // The compiler puts the body of a lambda into lambda$method$0.
        String caller = name.startsWith("lambda$") ? name.split("\\$", -1)[1] : name;
        return new MethodVisitor(api) {
            private final Set<String> called = new LinkedHashSet<>();
            private boolean hasAnother;

            @Override
            public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
                called(opcode != Opcodes.INVOKESTATIC, owner, name, descriptor);
                hasAnother |= Type.getReturnType(descriptor).getInternalName().equals(internalName);
            }

            @Override
            public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
                for (Object argument : arguments) {
                    if (argument instanceof Handle handle) {
                        called(true, handle.getOwner(), handle.getName(), handle.getDesc());
                    }
                }
            }

            private void called(boolean hasObject, String owner, String name, String descriptor) {
                if (hasObject && owner.equals(internalName) && callees.contains(name + descriptor)) {
                    called.add(type.getSimpleName() + "." + caller + " calls " + type.getSimpleName() + "." + name);
                }
            }

            @Override
            public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
                hasAnother |= Type.getType(descriptor).getInternalName().equals(internalName);
            }

            @Override
            public void visitTypeInsn(int opcode, String castTo) {
                hasAnother |= castTo.equals(internalName);
            }

            @Override
            public void visitEnd() {
                if (!hasAnother) {
                    found.addAll(called);
                }
            }
        };
    }
}
