package io.balsa.typed.generated;

import io.balsa.typed.generated.Container.Keys;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** Generates random types that Balsa must accept, each with a method that makes its values. */
final class TypeGenerator {
    private static final List<Class<?>> PRIMITIVE_BOXES =
            List.of(Boolean.class, Byte.class, Short.class, Character.class, Long.class, Float.class, Double.class);

    /**
     * @param value an expression, which uses the dice {@code d}
     * @param isHashable whether its values can be the keys of a hash collection
     */
    record Type(String name, String value, boolean isHashable) {
        Type orNull() {
            return new Type(name, "(d.oneIn(6) ? null : " + value + ")", isHashable);
        }
    }

    /** A field of a class, with the statement that changes it in the object {@code it}. */
    record Field(String declaration, String change) {}

    /** @param fill an expression that adds items to the collection {@code %s}, and returns it */
    private record Filled(String declared, Type type, String construction, String fill, boolean hasNull) {}

    private final SplittableRandom random;
    private final boolean hasTwoBuilds;
    private final StringBuilder declarations = new StringBuilder();
    private final StringBuilder factories = new StringBuilder();

    /** The classes so far, including those whose fields are being generated. */
    private final List<String> classes = new ArrayList<>();

    private int names;

    /** @param hasTwoBuilds whether the new build adds and retires members of these types */
    TypeGenerator(SplittableRandom random, boolean hasTwoBuilds) {
        this.random = random;
        this.hasTwoBuilds = hasTwoBuilds;
    }

    /** The declarations of all types so far. */
    String source() {
        return declarations + "class Make {\n" + factories.toString().indent(4) + "}\n";
    }

    Type any(int depth) {
        if (depth <= 0) {
            return random.nextInt(5) == 0 ? enumType() : scalar(pick(Scalars.types()));
        }
        return switch (random.nextInt(12)) {
            case 0 -> any(0);
            case 1 -> array(depth);
            case 2 -> optional(depth);
            case 3 -> sealedType(depth);
            case 4 -> genericClass(depth);
            case 5, 6 -> recordType(depth, "");
            case 7, 8 -> classType(depth, "");
            default -> collection(depth);
        };
    }

    Type comparable(int depth) {
        return switch (random.nextInt(depth <= 0 ? 3 : 5)) {
            case 0 -> scalar(String.class);
            case 1 -> enumType();
            case 2 ->
                scalar(pick(Scalars.types().stream()
                        .filter(Comparable.class::isAssignableFrom)
                        .toList()));
            case 3 -> recordType(depth, "");
            default -> classType(depth, "");
        };
    }

    private Type hashable(int depth) {
        Type type = any(depth);
        return type.isHashable() ? type : classType(depth, "");
    }

    Field field(int depth) {
        String name = newName("field");
        String retired = change(6, "@Retired ");
        int kind = random.nextInt(8);
        if (kind < 2 && depth > 0) {
            Filled filled = filled(depth, true);
            return new Field(
                    "%sfinal %s %s = %s;".formatted(retired, filled.type().name(), name, filled.construction()),
                    filled.fill().formatted("it." + name) + ";");
        }
        Type type = kind == 2 ? primitive() : kind == 3 ? link() : any(depth).orNull();
        return new Field(retired + type.name() + " " + name + ";", "it." + name + " = " + type.value() + ";");
    }

    private static Type scalar(Class<?> type) {
        return new Type(type.getSimpleName(), "d.value(" + type.getSimpleName() + ".class)", true);
    }

    private Type primitive() {
        Class<?> box = pick(PRIMITIVE_BOXES);
        String name = MethodType.methodType(box).unwrap().returnType().getName();
        return new Type(name, scalar(box).value(), true);
    }

    /** A reference to an object that exists already, such as a parent. */
    private Type link() {
        if (classes.isEmpty()) {
            return any(0);
        }
        String name = pick(classes);
        return new Type(name, "(%s) d.earlier(\"%1$s\")".formatted(name), true);
    }

    private Type enumType() {
        String name = newName("Enum");
        declarations.append("enum %s { A, B {}, C }\n".formatted(name));
        return new Type(name, "d.value(" + name + ".class)", true);
    }

    private Type optional(int depth) {
        Type content = any(depth - 1).orNull();
        String name = "Optional<" + content.name() + ">";
        return factory(name, content.isHashable(), "var it = Optional.ofNullable(" + content.value() + ");");
    }

    private Type array(int depth) {
        Type element = random.nextBoolean() ? primitive() : any(depth - 1).orNull();
        String name = element.name() + "[]";
        String erased = name.replaceAll("<.*>", "").replaceFirst("\\[]", "[d.below(4)]");
        return factory(
                name,
                false,
                """
                %s it = new %s;
                for (int i = 0; i < it.length; i++) it[i] = %s;"""
                        .formatted(name, erased, element.value()));
    }

    private Type collection(int depth) {
        Filled filled = filled(depth, false);
        List<String> forms = Container.unmodifiableForms(filled.declared(), filled.hasNull());
        String form = forms.isEmpty() || random.nextBoolean() ? "filled" : pick(forms);
        String name = filled.type().name();
        return factory(
                name,
                filled.type().isHashable(),
                """
                %s filled = %s;
                %1$s it = %s;"""
                        .formatted(name, filled.fill().formatted(filled.construction()), form));
    }

    private Filled filled(int depth, boolean isFinal) {
        Container container = pick(Container.ALL);
        boolean hasNull = container.allowsNull() && random.nextInt(3) == 0;
        Type key =
                switch (container.keys()) {
                    case ANY -> any(depth - 1);
                    case HASHABLE -> hashable(depth - 1);
                    case COMPARABLE -> comparable(depth - 1);
                    case ENUM -> enumType();
                };
        Type value = container.isMap() ? any(depth - 1) : key;
        String declared = random.nextInt(4) == 0 ? container.type() : pick(container.declared());
        String name = declared + "<" + key.name() + (container.isMap() ? ", " + value.name() : "") + ">";
        String method = newName("fill");
        factories.append(
                """
                static %s %s(Dice d, %1$s target) {
                    var keys = new ArrayList<%3$s>();
                    var values = new ArrayList<%4$s>();
                    for (int i = d.below(4); i > 0; i--) { keys.add(%5$s); %6$s }
                    %7$s
                    return target;
                }
                """
                        .formatted(
                                name,
                                method,
                                key.name(),
                                value.name(),
                                (hasNull ? key.orNull() : key).value(),
                                container.isMap()
                                        ? "values.add(" + (hasNull ? value.orNull() : value).value() + ");"
                                        : "",
                                container.isMap() ? "d.putAll(target, keys, values);" : "d.addAll(target, keys);"));
        // A queue has no equals, and that of a sorted collection depends on its comparator.
        boolean isHashable = key.isHashable()
                && value.isHashable()
                && container.keys() != Keys.COMPARABLE
                && declared.matches(".*(List|Set|Map)");
        // Outside a final field, a call gives the natural order to a collection that is declared as sorted.
        boolean mayHaveComparator = isFinal || List.of("Set", "Map", "Queue").contains(declared);
        List<String> constructions = container.constructions(key.name());
        return new Filled(
                declared,
                new Type(name, "", isHashable),
                mayHaveComparator ? pick(constructions) : constructions.getFirst(),
                "Make." + method + "(d, %s)",
                hasNull);
    }

    /** @param sealedBy empty, or an interface after a comma */
    private Type recordType(int depth, String sealedBy) {
        String name = newName("Record");
        Type first = random.nextInt(4) == 0 ? link() : any(depth - 1).orNull();
        Type second = any(depth - 1).orNull();
        boolean grows = hasTwoBuilds && random.nextBoolean();
        declarations.append(
                """
                record %s(long id, %s first, %s%s second%s) implements Comparable<%1$s>%s {
                    public int compareTo(%1$s other) { return Long.compare(id, other.id); }
                }
                """
                        .formatted(
                                name,
                                first.name(),
                                change(4, "@Retired "),
                                second.name(),
                                grows ? "[[|, String added]]" : "",
                                sealedBy));
        return factory(
                name,
                first.isHashable() && second.isHashable(),
                "var it = new %s(d.id(), %s, %s%s);"
                        .formatted(name, first.value(), second.value(), grows ? "[[|, \"early\"]]" : ""));
    }

    /** A class that may be final, have a superclass, and have an {@code equals}. */
    private Type classType(int depth, String sealedBy) {
        String name = newName("Class");
        classes.add(name);
        List<Field> fields = new ArrayList<>();
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            fields.add(field(depth - 1));
        }
        if (hasTwoBuilds && random.nextBoolean()) {
            fields.add(addedField());
        }
        boolean inherits = random.nextInt(4) == 0;
        String members = (inherits ? "" : "long id;\n")
                + fields.stream().map(it -> it.declaration() + "\n").collect(Collectors.joining())
                + "public int compareTo(%s other) { return Long.compare(id, other.id); }\n".formatted(name)
                + (random.nextBoolean()
                        ? ""
                        : """
                public boolean equals(Object other) { return other instanceof %s it && it.id == id; }
                public int hashCode() { return (int) id %% 3; }
                """
                                .formatted(name));
        declarations.append(inherits ? "abstract class Base%s { long id; }\n".formatted(name) : "");
        declarations.append("%sclass %s%s implements Comparable<%2$s>%s {\n%s}\n"
                .formatted(
                        sealedBy.isEmpty() && random.nextBoolean() ? "" : "final ",
                        name,
                        inherits ? " extends Base" + name : "",
                        sealedBy,
                        members.indent(4)));
        return factory(
                name,
                true,
                """
                var it = new %s();
                it.id = d.id();
                d.offer("%1$s", it);
                %s"""
                        .formatted(name, fields.stream().map(Field::change).collect(Collectors.joining("\n"))));
    }

    /** A field of the new build, which commands write before the group has adopted it. */
    private Field addedField() {
        return pick(List.of(
                new Field("[[|long added = 7;]]", "[[|it.added++;]]"),
                new Field("[[|UUID added = UUID.randomUUID();]]", ""),
                new Field("[[|List<String> added = new ArrayList<>(List.of(\"a\"));]]", "[[|it.added = null;]]"),
                new Field("[[|final Map<Long, Long> added = new TreeMap<>();]]", "[[|it.added.put(it.id, 1L);]]")));
    }

    private Type genericClass(int depth) {
        String raw = newName("Generic");
        Type content = any(depth - 1);
        declarations.append("class %s<T> { T one; final List<T> all = new ArrayList<>(); }\n".formatted(raw));
        String name = raw + "<" + content.name() + ">";
        return factory(
                name,
                false,
                """
                var it = new %s();
                it.one = %s;
                it.all.add(%2$s);"""
                        .formatted(name, content.value()));
    }

    /** Its cases are a record, a class, an empty record, an enum and a singleton. */
    private Type sealedType(int depth) {
        String name = newName("Sealed");
        Type ofRecord = recordType(depth - 1, ", " + name);
        Type ofClass = classType(depth - 1, ", " + name);
        declarations.append(
                """
                sealed interface %s {}
                record Empty%1$s() implements %1$s {}
                enum Enum%1$s implements %1$s { A, B }
                final class Only%1$s implements %1$s {
                    static final Only%1$s INSTANCE = new Only%1$s();
                    private Only%1$s() {}
                }
                """
                        .formatted(name));
        return factory(
                name,
                ofRecord.isHashable(),
                """
                %s it = switch (d.below(5)) {
                    case 0 -> %s;
                    case 1 -> %s;
                    case 2 -> new Empty%1$s();
                    case 3 -> d.value(Enum%1$s.class);
                    default -> Only%1$s.INSTANCE;
                };"""
                        .formatted(name, ofRecord.value(), ofClass.value()));
    }

    /** Adds a method that returns an earlier value of a type, or the variable {@code it} of the statements. */
    private Type factory(String type, boolean isHashable, String statements) {
        String method = newName("make");
        factories.append(
                """
                static %s %s(Dice d) {
                    if (d.shares("%2$s")) return (%1$s) d.earlier("%2$s");
                %3$s    return d.offer("%2$s", it);
                }
                """
                        .formatted(type, method, statements.indent(4)));
        return new Type(type, "Make." + method + "(d)", isHashable);
    }

    /** Text that only the new build has, in one of so many cases. */
    private String change(int cases, String text) {
        return hasTwoBuilds && random.nextInt(cases) == 0 ? "[[|" + text + "]]" : "";
    }

    private String newName(String prefix) {
        return prefix + ++names;
    }

    private <T> T pick(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }
}
