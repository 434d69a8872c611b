package io.balsa.compatibility;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.core.NestedExceptionUtils;

/**
 * Finds the linkage errors of compiled classes without running them. The JVM resolves a reference only when it is first executed, so tests miss
 * those on other paths. This asks it to resolve them all. It does not see reflection.
 */
final class LinkCheck {
    private final ClassLoader loader;
    private final String className;
    private final Set<String> errors;

    private LinkCheck(ClassLoader loader, String className, Set<String> errors) {
        this.loader = loader;
        this.className = className;
        this.errors = errors;
    }

    /** The errors of all classes in a directory, each as {@code CLASS: ERROR}. */
    static Set<String> errorsOf(Path classes, List<Path> libraries) throws IOException {
        List<URL> path = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (Path library : libraries) {
            path.add(library.toUri().toURL());
        }
        Set<String> errors = new TreeSet<>();
        try (URLClassLoader loader =
                        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
                Stream<Path> files = Files.walk(classes)) {
            for (Path file :
                    files.filter(any -> any.toString().endsWith(".class")).toList()) {
                ClassReader reader = new ClassReader(Files.readAllBytes(file));
                LinkCheck check = new LinkCheck(loader, reader.getClassName().replace('/', '.'), errors);
                check.attempt(() -> check.checkClass(reader));
            }
        }
        return errors;
    }

    private void checkClass(ClassReader reader) throws ReflectiveOperationException {
        Class<?> type = load(className);
        // Reflection also loads the types of the members, and runs the bytecode verifier.
        attempt(() -> Stream.of(type.getDeclaredFields()).forEach(field -> resolve(Type.getType(field.getType()))));
        attempt(() -> checkAbstractMethods(type));
        References references = new References(MethodHandles.privateLookupIn(type, MethodHandles.lookup()));
        reader.accept(
                new ClassVisitor(Opcodes.ASM9) {
                    @Override
                    public AnnotationVisitor visitAnnotation(String descriptor, boolean isVisible) {
                        return references.visitAnnotation(descriptor, isVisible);
                    }

                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String descriptor, String signature, String[] exceptions) {
                        return references;
                    }
                },
                ClassReader.SKIP_DEBUG);
    }

    private void checkAbstractMethods(Class<?> type) {
        List<Method> nearestFirst = new ArrayList<>();
        for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
            nearestFirst.addAll(List.of(owner.getDeclaredMethods()));
        }
        nearestFirst.addAll(List.of(type.getMethods()));
        Set<String> seen = new HashSet<>();
        for (Method method : nearestFirst) {
            if (seen.add(signatureOf(method))
                    && Modifier.isAbstract(method.getModifiers())
                    && !Modifier.isAbstract(type.getModifiers())) {
                report("does not implement " + method);
            }
        }
    }

    /** Checks the instructions of methods. */
    private final class References extends MethodVisitor {
        private final MethodHandles.Lookup lookup;

        References(MethodHandles.Lookup lookup) {
            super(Opcodes.ASM9);
            this.lookup = lookup;
        }

        /** The JVM drops an annotation whose class is missing, without an error. */
        @Override
        public AnnotationVisitor visitAnnotation(String descriptor, boolean isVisible) {
            if (isVisible) {
                resolve(Type.getType(descriptor));
            }
            return null;
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            attempt(() -> {
                if (Modifier.isAbstract(load(type).getModifiers()) && opcode == Opcodes.NEW) {
                    report("instantiates the abstract " + type);
                }
            });
        }

        @Override
        public void visitLdcInsn(Object constant) {
            if (constant instanceof Type type) {
                resolve(type);
            } else if (constant instanceof Handle method && method.getTag() >= Opcodes.H_INVOKEVIRTUAL) {
                int opcode = method.getTag() == Opcodes.H_INVOKESTATIC ? Opcodes.INVOKESTATIC : Opcodes.INVOKEVIRTUAL;
                visitMethodInsn(opcode, method.getOwner(), method.getName(), method.getDesc(), method.isInterface());
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            Stream.of(arguments).forEach(this::visitLdcInsn);
            if (bootstrap.getName().equals("metafactory")) {
                attempt(() -> {
                    Class<?> function = typeOf(descriptor).returnType();
                    Stream.of(function.getMethods())
                            .filter(method -> Modifier.isAbstract(method.getModifiers()))
                            .filter(method -> !method.getName().equals("equals")
                                    && !signatureOf(method).equals(name + arguments[0]))
                            .forEach(method -> report("a lambda does not implement " + method));
                });
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            attempt(() -> {
                Class<?> type = typeOf("()" + descriptor).returnType();
                if (opcode == Opcodes.GETSTATIC || opcode == Opcodes.PUTSTATIC) {
                    lookup.findStaticGetter(load(owner), name, type);
                } else {
                    lookup.findGetter(load(owner), name, type);
                }
            });
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            // The compiler has checked the JDK, whose caller-sensitive methods this lookup may not resolve.
            if (owner.startsWith("java/") || owner.startsWith("javax/net/") || owner.startsWith("[")) {
                return;
            }
            attempt(() -> {
                Class<?> target = load(owner);
                if (target.isInterface() != isInterface) {
                    report(target.getName() + " has changed between class and interface");
                } else if (name.equals("<init>")
                        && target.equals(lookup.lookupClass().getSuperclass())) {
                    // A lookup rejects a protected constructor even for a subclass.
                    MethodHandles.privateLookupIn(target, MethodHandles.lookup())
                            .findConstructor(target, typeOf(descriptor));
                } else if (name.equals("<init>")) {
                    lookup.findConstructor(target, typeOf(descriptor));
                } else if (opcode == Opcodes.INVOKESTATIC) {
                    lookup.findStatic(target, name, typeOf(descriptor));
                } else {
                    lookup.findVirtual(target, name, typeOf(descriptor));
                }
            });
        }
    }

    private static String signatureOf(Method method) {
        return method.getName() + Type.getMethodDescriptor(method);
    }

    private void resolve(Type type) {
        attempt(() -> typeOf(type.getSort() == Type.METHOD ? type.getDescriptor() : "()" + type.getDescriptor()));
    }

    private MethodType typeOf(String descriptor) {
        return MethodType.fromMethodDescriptorString(descriptor, loader);
    }

    private Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name.replace('/', '.'), false, loader);
    }

    private void attempt(Resolution resolution) {
        try {
            resolution.run();
        } catch (ReflectiveOperationException | LinkageError | TypeNotPresentException e) {
            Throwable cause = NestedExceptionUtils.getMostSpecificCause(e);
            report(cause instanceof ClassNotFoundException ? "no class " + cause.getMessage() : e.toString());
        }
    }

    private void report(String error) {
        errors.add(className + ": " + error);
    }

    private interface Resolution {
        void run() throws ReflectiveOperationException;
    }
}
