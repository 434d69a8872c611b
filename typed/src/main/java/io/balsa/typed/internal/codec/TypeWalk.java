package io.balsa.typed.internal.codec;

import static io.balsa.typed.internal.codec.SchemaLine.FORMAT_2;

import com.google.protobuf.MessageLite;
import io.balsa.typed.Retired;
import io.balsa.typed.StoredAs;
import io.balsa.typed.internal.base.JavaTypes;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.codec.Codec.Component;
import io.balsa.typed.internal.codec.VariantCodec.Variant;
import io.balsa.typed.internal.collections.CollectionChecks;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.io.SerializedString;

/**
 * Walks over declared types once. It makes their codecs and the lines of their schema, and collects the problems of
 * those that would not come back exactly. Not thread-safe.
 */
public final class TypeWalk {
    /** Only a generic type that passes ever longer arguments to itself has a longer name. */
    private static final int MAX_NAME_CHARS = 1_000;

    /**
     * Why no group may adopt a line. One that has it already must still start, since its data has no other way out.
     *
     * @param text names the type or field, the cause and the remedy
     */
    public record Objection(SchemaLine line, String text) {}

    private final boolean storesDelegates;
    private final Map<TypeUse, Codec> codecs = new HashMap<>();
    private final Map<String, SchemaLine> lines = new HashMap<>(Map.of(FORMAT_2.text(), FORMAT_2));
    private final Map<String, Class<?>> owners = new HashMap<>();
    private final List<ClassCodec> classes = new ArrayList<>();
    private final Map<String, UnfitValueException> problems = new LinkedHashMap<>();
    private final List<Objection> objections = new ArrayList<>();

    /** The classes and records that lack a member, because of its problem. */
    private final Set<Codec> incomplete = new HashSet<>();

    /** Whether the types have no end, so that the walk must. */
    private boolean isEndless;

    /**
     * @param storesDelegates whether it stores the data that a compiler keeps in fields of its own, as Kotlin's does
     *     for {@code by}. Otherwise each such field is an objection
     */
    public TypeWalk(boolean storesDelegates) {
        this.storesDelegates = storesDelegates;
    }

    /** The codec of one of Balsa's own types. */
    public static Codec codecOf(Class<?> type) {
        return new TypeWalk(true).of(TypeUse.of(type));
    }

    public SchemaLine line(String text) {
        return lines.computeIfAbsent(text, _ -> new SchemaLine(lines.size(), text));
    }

    /** Makes the codec of a state, whose class need not be final. */
    public ClassCodec ofState(Class<?> type, Supplier<?> factory) {
        if (type.isRecord() || type.isEnum() || type.isArray() || type.isAnonymousClass() || JavaTypes.isOfJdk(type)) {
            throw new UnfitValueException(
                    "a state must be a named class of your own, whose fields hold the data, and not " + type.getName());
        }
        return ofClass(TypeUse.of(type), factory, false);
    }

    /** Runs a part of the walk, and notes its problem. The result is empty if it has one. */
    public <T> Optional<T> attempt(String subject, Supplier<T> part) {
        try {
            return Optional.of(part.get());
        } catch (UnfitValueException unfit) {
            UnfitValueException named = unfit.in(subject);
            if (isEndless) {
                throw named;
            }
            problems.putIfAbsent(named.getMessage(), named);
            return Optional.empty();
        }
    }

    /**
     * Checks the objects that the constructors make. Call it once all codecs exist.
     *
     * @throws UnfitValueException with all problems, one per line
     */
    public List<Objection> finish() {
        for (ClassCodec codec : classes) {
            for (StoredMember member : codec.members()) {
                Codec type = member.codec();
                if (!incomplete.contains(type) && !type.reaches(_ -> true, incomplete::contains)) {
                    attempt(member.path(), () -> codec.initialHeapBytes(List.of(member)));
                }
            }
        }
        if (problems.isEmpty()) {
            classes.forEach(codec -> attempt(codec.name(), codec::measureInitial));
        }
        if (!problems.isEmpty()) {
            Throwable cause = problems.values().iterator().next().getCause();
            throw new UnfitValueException(String.join("\n", problems.keySet()), cause, true);
        }
        return List.copyOf(objections);
    }

    public Codec of(TypeUse type) {
        Codec known = codecs.get(type);
        if (known != null) {
            return known;
        }
        try {
            return create(type);
        } catch (ReflectiveOperationException e) {
            throw new UnfitValueException(type.raw().getName() + " can't be inspected: " + e, e, false);
        }
    }

    private Codec create(TypeUse type) throws ReflectiveOperationException {
        Class<?> raw = type.raw();
        Optional<Codec> scalar = ScalarCodecs.of(raw);
        if (scalar.isPresent()) {
            return scalar.get();
        } else if (raw.isEnum()) {
            return ofEnum(type);
        } else if (raw.isArray()) {
            return new ArrayCodec(raw.componentType(), of(type.argument(0)));
        } else if (raw == BitSet.class) {
            return new BitSetCodec();
        } else if (raw == Optional.class) {
            return new OptionalCodec(of(type.argument(0)));
        } else if (Map.class.isAssignableFrom(raw) || Collection.class.isAssignableFrom(raw)) {
            return ofCollection(type);
        } else if (JavaTypes.isOfJdk(raw)) {
            throw new UnfitValueException(raw.getName() + " is not supported; use a record, a sealed type or a plain"
                    + " value. Only a field that holds no data, such as a logger, may be transient");
        } else if (MessageLite.class.isAssignableFrom(raw) && !Modifier.isAbstract(raw.getModifiers())) {
            return ScalarCodecs.ofMessage(raw);
        } else if (type.isChoice()) {
            return ofChoice(type);
        } else if (raw.isRecord()) {
            return withSingleton(type, ofRecord(type));
        } else if (Modifier.isAbstract(raw.getModifiers())) {
            throw new UnfitValueException(
                    raw.getSimpleName() + " may have unknown subclasses; make it sealed, or declare the subclass");
        }
        Constructor<?> constructor = Arrays.stream(raw.getDeclaredConstructors())
                .filter(candidate -> candidate.getParameterCount() == 0)
                .findFirst()
                .orElseThrow(() -> new UnfitValueException(raw.getSimpleName()
                        + " must be a record, or a static class with a constructor without parameters"
                        + adviceForKotlin(raw)));
        open(constructor, raw);
        return withSingleton(
                type,
                ofClass(
                        type,
                        () -> construct(raw.getSimpleName(), constructor, new Object[0]),
                        raw.getDeclaredConstructors().length > 1));
    }

    /** Completes a message which asks for a record. */
    public static String adviceForKotlin(Class<?> type) {
        boolean isKotlin = Arrays.stream(type.getAnnotations())
                .anyMatch(it -> it.annotationType().getName().equals("kotlin.Metadata"));
        return isKotlin ? ". In Kotlin, a record is a data class with @JvmRecord" : "";
    }

    private Codec withSingleton(TypeUse type, Codec plain) {
        Codec codec = plain.members().isEmpty() ? SingletonCodec.around(plain, type.raw()) : plain;
        codecs.put(type, codec);
        return codec;
    }

    private Codec ofCollection(TypeUse type) {
        boolean isMap = Map.class.isAssignableFrom(type.raw());
        TypeUse standard = type.as(isMap ? Map.class : Collection.class);
        return new CollectionCodec(
                type.raw(),
                standard.argument(0).raw(),
                of(standard.argument(0)),
                isMap ? of(standard.argument(1)) : null);
    }

    private Codec ofEnum(TypeUse type) throws NoSuchFieldException {
        VariantCodec codec = new VariantCodec(nameOf(type), true);
        codecs.put(type, codec);
        List<Variant> constants = new ArrayList<>();
        for (Object constant : type.raw().getEnumConstants()) {
            Field field = type.raw().getDeclaredField(((Enum<?>) constant).name());
            String tag = storedName(field, field.getName());
            constants.add(
                    new Variant(constant, tag, new Component(line(codec.name() + "." + tag), null, isRetired(field))));
        }
        codec.define(constants);
        return codec;
    }

    private Codec ofChoice(TypeUse type) {
        VariantCodec codec = new VariantCodec(nameOf(type), false);
        codecs.put(type, codec);
        List<Variant> subtypes = new ArrayList<>();
        for (TypeUse leaf : type.leaves()) {
            String tag = storedName(leaf.raw(), leaf.raw().getSimpleName());
            SchemaLine line = line(codec.name() + " permits " + tag);
            Optional<Codec> ofLeaf = attempt(codec.name(), () -> of(leaf));
            ofLeaf.ifPresentOrElse(
                    it -> subtypes.add(new Variant(leaf.raw(), tag, new Component(line, it, isRetired(leaf.raw())))),
                    () -> incomplete.add(codec));
            if (ofLeaf.orElse(null) instanceof ClassCodec && SingletonCodec.hasOnlyStaticInstances(leaf.raw())) {
                objections.add(new Objection(
                        line,
                        tag + ": a restore would make a second instance of this singleton; use an enum or a record,"
                                + " or give it an equals method"));
            }
        }
        codec.define(subtypes);
        return codec;
    }

    private Codec ofRecord(TypeUse type) throws ReflectiveOperationException {
        Class<?> raw = type.raw();
        RecordComponent[] components = raw.getRecordComponents();
        Constructor<?> constructor = raw.getDeclaredConstructor(
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
        open(constructor, raw);
        RecordCodec codec = new RecordCodec(nameOf(type), constructor);
        codecs.put(type, codec);
        List<StoredMember> members = new ArrayList<>();
        for (RecordComponent component : components) {
            Field field = raw.getDeclaredField(component.getName());
            addMember(codec, type, field, members, _ -> {});
        }
        codec.define(new MemberList(codec.name(), line("record " + codec.name()), members));
        return codec;
    }

    @SuppressWarnings("ReferenceEquality") // Sharing is a matter of identity.
    private ClassCodec ofClass(TypeUse type, Supplier<?> factory, boolean hasOtherConstructors) {
        String name = nameOf(type);
        List<Class<?>> levels = Stream.<Class<?>>iterate(type.raw(), it -> it != Object.class, Class::getSuperclass)
                .toList();
        levels.stream().filter(JavaTypes::isOfJdk).findFirst().ifPresent(ofJdk -> {
            throw new UnfitValueException(name + " extends " + ofJdk.getName() + "; hold that in a field instead");
        });
        Object other = factory.get();
        if (other == factory.get()) {
            throw new UnfitValueException("the supplier of " + name + " must return a new object at each call");
        }
        ClassCodec codec = new ClassCodec(name, type.raw(), factory, hasOtherConstructors);
        codecs.put(type, codec);
        classes.add(codec);
        SchemaLine line = line("class " + name);
        List<StoredMember> members = new ArrayList<>();
        for (Class<?> level : levels) {
            for (Field field : level.getDeclaredFields()) {
                if (JavaTypes.isStored(field) || (JavaTypes.isDelegate(field) && storesDelegates)) {
                    addMember(codec, type.as(level), field, members, member -> checkFinal(codec, member, other));
                } else if (JavaTypes.isDelegate(field)) {
                    objections.add(new Objection(
                            line,
                            name + "." + field.getName() + ": a snapshot can't hold this delegate; keep it in a"
                                    + " property of a supported type, or make that property transient"));
                }
            }
        }
        codec.define(new MemberList(name, line, members));
        return codec;
    }

    /** @param other a second object of the class */
    @SuppressWarnings("ReferenceEquality") // Sharing is a matter of identity.
    private void checkFinal(ClassCodec owner, StoredMember member, Object other) {
        if (!member.isFinal()) {
            return;
        }
        if (!(member.codec() instanceof MutableCodec codec)) {
            throw new UnfitValueException("a restore can't set a final "
                    + member.codec().name() + "; remove 'final', or make " + owner.name() + " a record"
                    + adviceForKotlin(other.getClass()));
        }
        Object held = member.in(other);
        if (held != null && held == owner.initialValueOf(member) && codec.isMutable(held)) {
            throw new UnfitValueException(
                    "all objects of " + owner.name() + " share it; let the constructor create it");
        }
        if (held != null && codec instanceof CollectionCodec collection) {
            collection.noteInitial(held);
        }
        if (held instanceof LinkedHashMap<?, ?> map && CollectionChecks.isInAccessOrder(map)) {
            objections.add(new Objection(member.line(), member.path() + ": " + CollectionChecks.ACCESS_ORDER));
        }
    }

    private void addMember(
            Codec owner, TypeUse declaring, Field field, List<StoredMember> members, MemberList.Action check) {
        SerializedString tag = new SerializedString(storedName(field, field.getName()));
        String path = owner.name() + "." + tag.getValue();
        Supplier<StoredMember> walk = () -> {
            if (members.stream().anyMatch(earlier -> earlier.tag().equals(tag))) {
                throw new UnfitValueException("two fields have this name; give one @StoredAs");
            }
            open(field, declaring.raw());
            Codec codec = of(declaring.resolve(field.getGenericType()));
            SchemaLine line = line(path + ": " + codec.name());
            StoredMember member = new StoredMember(tag, path, field, members.size(), line, codec, isRetired(field));
            check.accept(member);
            return member;
        };
        attempt(path, walk).ifPresentOrElse(members::add, () -> incomplete.add(owner));
    }

    /** The name of a type of the application. It has no package, so that a class can move. */
    public String nameOf(TypeUse type) {
        String name = storedName(type.raw(), type.raw().getSimpleName());
        Class<?> owner = owners.computeIfAbsent(name, _ -> type.raw());
        if (owner != type.raw()) {
            throw new UnfitValueException(owner.getName() + " and " + type.raw().getName()
                    + " have the same name; give the newer one another with @StoredAs");
        }
        if (type.arguments().isEmpty()) {
            return name;
        }
        String generic = type.arguments().stream()
                .map(argument ->
                        argument.raw() == Object.class ? "?" : of(argument).name())
                .collect(Collectors.joining(", ", name + "<", ">"));
        if (generic.length() > MAX_NAME_CHARS) {
            isEndless = true;
            throw new UnfitValueException(name + " contains itself with ever longer type arguments");
        }
        return generic;
    }

    private static String storedName(AnnotatedElement element, String own) {
        StoredAs stored = element.getAnnotation(StoredAs.class);
        return stored == null ? own : stored.value();
    }

    public static boolean isRetired(AnnotatedElement element) {
        return element.isAnnotationPresent(Retired.class);
    }

    private static void open(AccessibleObject member, Class<?> owner) {
        if (!member.trySetAccessible()) {
            Module own = TypeWalk.class.getModule();
            throw new UnfitValueException("Balsa can't reach " + owner.getSimpleName() + "; add 'opens "
                    + owner.getPackageName() + (own.isNamed() ? " to " + own.getName() : "")
                    + ";' to the module-info.java of " + owner.getModule().getName());
        }
    }

    /** Creates a record that has no components. */
    public static Object instanceOf(Class<?> record) {
        Constructor<?> constructor = Arrays.stream(record.getDeclaredConstructors())
                .filter(candidate -> candidate.getParameterCount() == 0)
                .findFirst()
                .orElseThrow();
        open(constructor, record);
        return construct(record.getSimpleName(), constructor, new Object[0]);
    }

    static Object construct(String name, Constructor<?> constructor, Object[] arguments) {
        try {
            return constructor.newInstance(arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof VirtualMachineError error) {
                throw error;
            }
            throw new UnfitValueException(
                    "the constructor of " + name + " throws " + e.getCause(), e.getCause(), false);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
