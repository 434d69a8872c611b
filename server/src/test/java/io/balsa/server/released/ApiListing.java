package io.balsa.server.released;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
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
    private static final String SUPERTYPE = "<is> ";
    private static final String BALSA = "io.balsa.";

    /** No change of a listed type can remove only these. */
    private static final Set<String> IMPLIED = Set.of(
            SUPERTYPE + "java.lang.Object",
            SUPERTYPE + "java.lang.Record",
            "equals(Ljava/lang/Object;)Z",
            "hashCode()I",
            "toString()Ljava/lang/String;");

    private ApiListing() {}

    /**
     * The name of a type and its indented members and {@link TypeObligations}, followed by the same for its public and
     * protected nested types.
     *
     * @param supported the top-level types of the list. The members of these supertypes are not repeated, and other
     * supertypes of Balsa are not named
     */
    static List<String> linesOf(String name, Collection<String> supported) {
        Set<String> members = membersOf(name);
        for (String supertype : supertypesOf(read(name)).toList()) {
            if (supported.contains(supertype.split("\\$", 2)[0])) {
                Set<String> inherited = new TreeSet<>();
                addMembers(read(supertype), true, inherited);
                members.removeAll(inherited);
            }
        }
        members.removeIf(member -> member.startsWith(SUPERTYPE + BALSA)
                && !supported.contains(member.substring(SUPERTYPE.length()).split("\\$", 2)[0]));
        members.removeAll(IMPLIED);
        List<String> lines = new ArrayList<>(List.of(name));
        members.forEach(member -> lines.add(" " + member));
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
        nested.forEach(inner -> lines.addAll(linesOf(inner, supported)));
        return lines;
    }

    /** Whether a type exists, and other packages can link to it. To the JVM, a protected type is public. */
    static boolean isPublic(String name) {
        return ApiListing.class.getResource(fileOf(name)) != null
                && has(read(name).getAccess(), Opcodes.ACC_PUBLIC);
    }

    /**
     * The public and protected members of a type with their descriptors, including those that it inherits from Balsa's types. The list of a
     * record's components counts as one member, and so does each supertype.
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
        supertypesOf(type).forEach(supertype -> {
            members.add(SUPERTYPE + supertype);
            if (supertype.startsWith(BALSA)) {
                addMembers(read(supertype), true, members);
            }
        });
    }

    private static Stream<String> supertypesOf(ClassReader type) {
        return Stream.concat(Stream.of(type.getSuperName()), Stream.of(type.getInterfaces()))
                .map(name -> name.replace('/', '.'));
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

    private static String fileOf(String name) {
        return "/" + name.replace('.', '/') + ".class";
    }

    static ClassReader read(String name) {
        try (InputStream file = ApiListing.class.getResourceAsStream(fileOf(name))) {
            if (file == null) {
                throw new AssertionError(name + " is missing: restore it, or add its module to server/pom.xml");
            }
            return new ClassReader(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
