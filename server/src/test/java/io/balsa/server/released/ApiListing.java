package io.balsa.server.released;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.RecordComponentVisitor;

/**
 * Describes the types of this build in the form of {@code api.txt}. It reads class files, since reflection fails on a type that refers to an
 * optional library, such as Lettuce or Spring Cloud.
 * It uses Spring's copy of ASM, since a test dependency on ASM would change the version in the server's jar.
 */
final class ApiListing {
    static final String PROTECTED = "protected ";

    private ApiListing() {}

    /** The name of a type and its indented members and {@link TypeObligations}, followed by the same for its public and protected nested types. */
    static List<String> linesOf(String name) {
        List<String> lines = new ArrayList<>(List.of(name));
        membersOf(name).forEach(member -> lines.add(" " + member));
        TypeObligations.of(name).forEach(obligation -> lines.add(" " + obligation));
        ClassReader type = read(name);
        Set<String> nested = new TreeSet<>();
        type.accept(
                new ClassVisitor(Opcodes.ASM9) {
                    @Override
                    public void visitInnerClass(String inner, String outer, String simpleName, int access) {
                        if (type.getClassName().equals(outer)
                                && has(access, Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) {
                            nested.add(inner.replace('/', '.'));
                        }
                    }
                },
                ClassReader.SKIP_CODE);
        nested.forEach(inner -> lines.addAll(linesOf(inner)));
        return lines;
    }

    /** Whether other packages can link to a type. To the JVM, a protected type is public. */
    static boolean isPublic(String name) {
        return has(read(name).getAccess(), Opcodes.ACC_PUBLIC);
    }

    /**
     * The public and protected members of a type with their descriptors, including those that it inherits from Balsa's types. The list of a
     * record's components counts as one member.
     */
    static Set<String> membersOf(String name) {
        Set<String> members = new TreeSet<>();
        addMembers(read(name), false, members);
        return members;
    }

    private static void addMembers(ClassReader type, boolean isSupertype, Set<String> members) {
        List<String> components = new ArrayList<>();
        ClassVisitor visitor = new ClassVisitor(Opcodes.ASM9) {
            @Override
            public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object value) {
                add(access, name + " " + descriptor, members);
                return null;
            }

            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                boolean isInheritable = !name.equals("<init>")
                        && !(has(type.getAccess(), Opcodes.ACC_INTERFACE) && has(access, Opcodes.ACC_STATIC));
                if (!isSupertype || isInheritable) {
                    add(access, name + descriptor, members);
                }
                return null;
            }

            @Override
            public RecordComponentVisitor visitRecordComponent(String name, String descriptor, String signature) {
                components.add(" " + name + " " + descriptor);
                return null;
            }
        };
        type.accept(visitor, ClassReader.SKIP_CODE);
        if (type.getSuperName().equals("java/lang/Record")) {
            members.add("<components>" + String.join(",", components));
        }
        Stream.concat(Stream.of(type.getSuperName()), Stream.of(type.getInterfaces()))
                .filter(supertype -> supertype.startsWith("io/balsa/"))
                .forEach(supertype -> addMembers(read(supertype), true, members));
    }

    private static void add(int access, String member, Set<String> members) {
        if (has(access, Opcodes.ACC_PUBLIC)) {
            members.add(member);
        } else if (has(access, Opcodes.ACC_PROTECTED)) {
            members.add(PROTECTED + member);
        }
    }

    static boolean has(int access, int anyOf) {
        return (access & anyOf) != 0;
    }

    static ClassReader read(String name) {
        try (InputStream file = ApiListing.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new AssertionError(name + " is missing: restore it, or add its module to server/pom.xml");
            }
            return new ClassReader(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
