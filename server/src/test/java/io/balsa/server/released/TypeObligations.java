package io.balsa.server.released;

import static io.balsa.server.released.ApiListing.has;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;

/**
 * What a type requires of an application: the methods that an implementation must have, or the cases that a switch over a sealed type must cover.
 * Unlike a member, an obligation may be removed, but not added.
 */
final class TypeObligations extends ClassVisitor {
    private static final String ABSTRACT = "<abstract> ";
    private static final String CASE = "<case> ";

    private final Set<String> cases = new TreeSet<>();
    private final Set<String> abstractMethods = new TreeSet<>();
    private final Set<String> implemented = new HashSet<>();
    private boolean isExtensible;

    private TypeObligations(ClassReader type) {
        super(Opcodes.ASM9);
        isExtensible = has(type.getAccess(), Opcodes.ACC_INTERFACE);
        // Other libraries may be missing from the class path.
        Stream.concat(Stream.ofNullable(type.getSuperName()), Stream.of(type.getInterfaces()))
                .filter(name -> name.startsWith("io/balsa/") || name.startsWith("java/"))
                .map(name -> new TypeObligations(ApiListing.read(name)))
                .forEach(supertype -> {
                    abstractMethods.addAll(supertype.abstractMethods);
                    implemented.addAll(supertype.implemented);
                });
        type.accept(this, ClassReader.SKIP_CODE);
        abstractMethods.removeAll(implemented);
    }

    /** Sorted, in the form of {@code api.txt}. */
    static Set<String> of(String name) {
        ClassReader type = ApiListing.read(name);
        if (has(type.getAccess(), Opcodes.ACC_FINAL | Opcodes.ACC_ENUM)) {
            return Set.of();
        }
        TypeObligations found = new TypeObligations(type);
        return found.isExtensible && found.cases.isEmpty() ? found.abstractMethods : found.cases;
    }

    static boolean isOne(String line) {
        return line.startsWith(ABSTRACT) || line.startsWith(CASE);
    }

    @Override
    public void visitPermittedSubclass(String subclass) {
        cases.add(CASE + subclass.replace('/', '.'));
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, String signature, String[] exceptions) {
        String method = ABSTRACT + name + descriptor;
        if (name.equals("<init>")) {
            isExtensible |= has(access, Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED);
        } else if (has(access, Opcodes.ACC_ABSTRACT)) {
            abstractMethods.add(method);
            implemented.remove(method);
        } else if (!has(access, Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE)) {
            implemented.add(method);
        }
        return new MethodVisitor(Opcodes.ASM9) {
            @Override
            public AnnotationVisitor visitAnnotationDefault() {
                implemented.add(method);
                return null;
            }
        };
    }
}
