package io.balsa.typed.internal.codec;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * A type with its type arguments resolved. An unknown argument is {@code Object}.
 *
 * @param arguments for an array, its element type
 */
public record TypeUse(Class<?> raw, List<TypeUse> arguments) {
    public static TypeUse of(Class<?> raw) {
        return new TypeUse(raw, raw.isArray() ? List.of(of(raw.componentType())) : List.of());
    }

    /** Resolves a type that occurs in the declaration of this one. */
    TypeUse resolve(Type type) {
        return switch (type) {
            case Class<?> plain -> of(plain);
            case ParameterizedType generic ->
                new TypeUse(
                        (Class<?>) generic.getRawType(),
                        Arrays.stream(generic.getActualTypeArguments())
                                .map(this::resolve)
                                .toList());
            case GenericArrayType array -> {
                TypeUse element = resolve(array.getGenericComponentType());
                yield new TypeUse(element.raw.arrayType(), List.of(element));
            }
            case WildcardType wildcard -> resolve(wildcard.getUpperBounds()[0]);
            case TypeVariable<?> variable ->
                argument(List.of(raw.getTypeParameters()).indexOf(variable));
            default -> of(Object.class);
        };
    }

    public TypeUse argument(int index) {
        return index >= 0 && index < arguments.size() ? arguments.get(index) : of(Object.class);
    }

    private Stream<Type> parents() {
        return Stream.concat(Stream.ofNullable(raw.getGenericSuperclass()), Arrays.stream(raw.getGenericInterfaces()));
    }

    /** This type as one of its supertypes, with the arguments that it passes there. */
    public TypeUse as(Class<?> ancestor) {
        return raw == ancestor
                ? this
                : parents()
                        .map(this::resolve)
                        .filter(parent -> ancestor.isAssignableFrom(parent.raw))
                        .findFirst()
                        .orElseThrow()
                        .as(ancestor);
    }

    /** Whether every value is of one of its permitted subtypes. */
    boolean isChoice() {
        return raw.isSealed() && !raw.isEnum() && Modifier.isAbstract(raw.getModifiers());
    }

    /** The types that a value can have: all subtypes that are no {@linkplain #isChoice choices}, or else itself. */
    public List<TypeUse> leaves() {
        return isChoice()
                ? Arrays.stream(raw.getPermittedSubclasses())
                        .flatMap(child -> subtype(child).leaves().stream())
                        .distinct()
                        .toList()
                : List.of(this);
    }

    /** For example, {@code Ok<T>} of {@code Result<Long>} is {@code Ok<Long>}. */
    private TypeUse subtype(Class<?> child) {
        List<Type> passed = of(child)
                .parents()
                .flatMap(parent -> parent instanceof ParameterizedType generic
                                && generic.getRawType().equals(raw)
                        ? Arrays.stream(generic.getActualTypeArguments())
                        : Stream.empty())
                .toList();
        return new TypeUse(
                child,
                Arrays.stream(child.getTypeParameters())
                        .map(variable -> argument(passed.indexOf(variable)))
                        .toList());
    }
}
