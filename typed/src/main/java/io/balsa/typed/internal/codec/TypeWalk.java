package io.balsa.typed.internal.codec;

import com.google.protobuf.MessageLite;
import io.balsa.typed.Retired;
import io.balsa.typed.StoredAs;
import io.balsa.typed.internal.codec.Codec.Component;
import io.balsa.typed.internal.codec.VariantCodec.Variant;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import tools.jackson.core.io.SerializedString;

/**
 * Walks over declared types once. It makes their codecs and the lines of their schema, and throws an {@link
 * UnfitValueException} for a type that would not come back exactly. Not thread-safe.
 */
public final class TypeWalk {
    /** Only a generic type that passes ever longer arguments to itself has a longer name. */
    private static final int MAX_NAME_CHARS = 1_000;

    private final Map<TypeUse, Codec> codecs = new HashMap<>();
    private final Map<String, SchemaLine> lines = new HashMap<>();
    private final Map<String, Class<?>> owners = new HashMap<>();
    private final List<ClassCodec> classes = new ArrayList<>();

    public SchemaLine line(String text) {
        return lines.computeIfAbsent(text, _ -> new SchemaLine(lines.size(), text));
    }

    /** Makes the codec of a state, whose class need not be final. */
    public ClassCodec ofState(Class<?> type, Supplier<?> factory) {
        if (type.isRecord() || type.isEnum() || type.isArray() || type.isAnonymousClass() || isOfJdk(type)) {
            throw new UnfitValueException(
                    "a state must be a named class of your own, whose fields hold the data, and not " + type.getName());
        }
        return ofClass(TypeUse.of(type), factory, false);
    }

    /** Checks the objects that the constructors make. Call it once all codecs exist. */
    public void finish() {
        classes.forEach(ClassCodec::requireInitialFits);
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
        } else if (isOfJdk(raw)) {
            throw new UnfitValueException(raw.getName()
                    + " is not supported; use a record, a sealed type or a plain value, or"
                    + " make the field static or transient");
        } else if (MessageLite.class.isAssignableFrom(raw) && !Modifier.isAbstract(raw.getModifiers())) {
            return ScalarCodecs.ofMessage(raw);
        } else if (type.isChoice()) {
            return ofChoice(type);
        } else if (raw.isRecord()) {
            return ofRecord(type);
        } else if (!Modifier.isFinal(raw.getModifiers())) {
            throw new UnfitValueException(
                    raw.getSimpleName() + " may have unknown subclasses; make it final, or abstract and sealed");
        }
        Constructor<?> constructor = Arrays.stream(raw.getDeclaredConstructors())
                .filter(candidate -> candidate.getParameterCount() == 0)
                .findFirst()
                .orElseThrow(() -> new UnfitValueException(raw.getSimpleName()
                        + " must be a record, or a static class with a constructor without parameters"));
        open(constructor, raw);
        return ofClass(
                type,
                () -> construct(raw.getSimpleName(), constructor, new Object[0]),
                raw.getDeclaredConstructors().length > 1);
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
        codec.define(type.leaves().stream()
                .map(leaf -> {
                    String tag = storedName(leaf.raw(), leaf.raw().getSimpleName());
                    SchemaLine line = line(codec.name() + " permits " + tag);
                    return new Variant(leaf.raw(), tag, new Component(line, of(leaf), isRetired(leaf.raw())));
                })
                .toList());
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
            members.add(member(codec, type, raw.getDeclaredField(component.getName()), members.size()));
        }
        codec.define(new MemberList(codec.name(), line("record " + codec.name()), members));
        return codec;
    }

    private ClassCodec ofClass(TypeUse type, Supplier<?> factory, boolean hasOtherConstructors) {
        ClassCodec codec = new ClassCodec(nameOf(type), type.raw(), factory, hasOtherConstructors);
        codecs.put(type, codec);
        classes.add(codec);
        List<StoredMember> members = new ArrayList<>();
        for (Class<?> level = type.raw(); level != Object.class; level = level.getSuperclass()) {
            if (isOfJdk(level)) {
                throw new UnfitValueException(
                        codec.name() + " extends " + level.getName() + "; hold that in a field instead");
            }
            for (Field field : level.getDeclaredFields()) {
                if (isStored(field)) {
                    members.add(member(codec, type.as(level), field, members.size()));
                }
            }
        }
        codec.define(new MemberList(codec.name(), line("class " + codec.name()), members));
        return codec;
    }

    private StoredMember member(Codec owner, TypeUse declaring, Field field, int position) {
        String tag = storedName(field, field.getName());
        String path = owner.name() + "." + tag;
        try {
            open(field, declaring.raw());
            Codec codec = of(declaring.resolve(field.getGenericType()));
            SchemaLine line = line(path + ": " + codec.name());
            return new StoredMember(new SerializedString(tag), path, field, position, line, codec, isRetired(field));
        } catch (UnfitValueException unfit) {
            throw unfit.in(path);
        }
    }

    /** The name of a type of the application. It has no package, so that a class can move. */
    private String nameOf(TypeUse type) {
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

    static boolean isStored(Field field) {
        return !field.isSynthetic() && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
    }

    static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.") || type.getName().startsWith("javax.");
    }

    private static void open(AccessibleObject member, Class<?> owner) {
        if (!member.trySetAccessible()) {
            Module own = TypeWalk.class.getModule();
            throw new UnfitValueException("Balsa can't reach " + owner.getSimpleName() + "; add 'opens "
                    + owner.getPackageName() + (own.isNamed() ? " to " + own.getName() : "")
                    + ";' to the module-info.java of " + owner.getModule().getName());
        }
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
