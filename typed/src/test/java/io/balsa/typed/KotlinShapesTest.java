package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationElement;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.attribute.InnerClassesAttribute;
import java.lang.classfile.attribute.NestHostAttribute;
import java.lang.classfile.attribute.RuntimeVisibleAnnotationsAttribute;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Classes as Kotlin's compiler makes them. They are rewritten from Java's, so that no test needs that compiler. */
class KotlinShapesTest {
    private static final class Loader extends ClassLoader {
        Loader() {
            super(KotlinShapesTest.class.getClassLoader());
        }

        Class<?> define(byte[] bytes) {
            return defineClass(null, bytes, 0, bytes.length);
        }
    }

    /** Makes all fields synthetic if the class delegates, and marks it as a top-level class of Kotlin. */
    private static Supplier<Object> asKotlin(Class<?> type, boolean delegates) throws IOException {
        Loader loader = new Loader();
        ClassDesc metadata = ClassDesc.of("kotlin.Metadata");
        loader.define(ClassFile.of().build(metadata, builder -> builder.withFlags(ClassFile.ACC_PUBLIC
                        | ClassFile.ACC_INTERFACE
                        | ClassFile.ACC_ABSTRACT
                        | ClassFile.ACC_ANNOTATION)
                .withInterfaceSymbols(ClassDesc.of("java.lang.annotation.Annotation"))
                .with(RuntimeVisibleAnnotationsAttribute.of(Annotation.of(
                        ClassDesc.of("java.lang.annotation.Retention"),
                        AnnotationElement.of(
                                "value",
                                AnnotationValue.ofEnum(
                                        ClassDesc.of("java.lang.annotation.RetentionPolicy"), "RUNTIME")))))));
        ClassTransform transform = ClassTransform.dropping(
                        it -> it instanceof InnerClassesAttribute || it instanceof NestHostAttribute)
                .andThen(ClassTransform.transformingFields((builder, element) -> {
                    if (delegates && element instanceof AccessFlags flags) {
                        builder.withFlags(flags.flagsMask() | ClassFile.ACC_SYNTHETIC);
                    } else {
                        builder.with(element);
                    }
                }))
                .andThen(ClassTransform.endHandler(
                        builder -> builder.with(RuntimeVisibleAnnotationsAttribute.of(Annotation.of(metadata)))));
        try (InputStream bytes = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            Class<?> rewritten =
                    loader.define(ClassFile.of().transformClass(ClassFile.of().parse(bytes.readAllBytes()), transform));
            return () -> create(rewritten);
        }
    }

    private static Object create(Class<?> type) {
        try {
            return type.getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    public static final class Purse implements LongUnaryOperator {
        final long[] delegate = new long[1];

        @Override
        public long applyAsLong(long cents) {
            delegate[0] += cents;
            return delegate[0];
        }
    }

    @Test
    void aDelegateIsStored() throws IOException {
        Supplier<Object> purses = asKotlin(Purse.class, true);
        LongUnaryOperator purse = (LongUnaryOperator) purses.get();
        assertThat(purse.applyAsLong(500)).isEqualTo(500);

        Object restored = Snapshots.copy(Schema.of(purses), purse);

        assertThat(((LongUnaryOperator) restored).applyAsLong(1)).isEqualTo(501);
    }

    public static final class Clocked {
        LongSupplier delegate;
    }

    @Test
    void aDelegateThatCannotBeStoredIsRefusedOnlyInANewGroup() throws IOException {
        Supplier<Object> states = asKotlin(Clocked.class, true);
        Schema<Object> schema = Schema.of(states);

        assertThatThrownBy(() -> Snapshots.adopted(schema, states.get()))
                .hasMessageContaining("Clocked.delegate: a snapshot can't hold this delegate");
    }

    public static final class Person {
        final String name = String.valueOf(1);
    }

    @Test
    void aClassWithValuesIsToldToBecomeARecord() throws IOException {
        Supplier<Object> people = asKotlin(Person.class, false);

        assertThatThrownBy(() -> Schema.of(people)).hasMessageContainingAll("Person.name: ", "@JvmRecord");
    }

    static final class Diary {
        List<String> notes;
    }

    @Test
    @SuppressWarnings("unchecked") // It is empty.
    void anEmptyListComesBackAsThatOfTheJdk() {
        ClassDesc parent = ClassDesc.of(ArrayList.class.getName());
        byte[] emptyList = ClassFile.of()
                .build(ClassDesc.of("kotlin.collections.EmptyList"), builder -> builder.withFlags(ClassFile.ACC_PUBLIC)
                        .withSuperclass(parent)
                        .withMethodBody(
                                ConstantDescs.INIT_NAME,
                                ConstantDescs.MTD_void,
                                ClassFile.ACC_PUBLIC,
                                code -> code.aload(0)
                                        .invokespecial(parent, ConstantDescs.INIT_NAME, ConstantDescs.MTD_void)
                                        .return_()));
        Diary diary = new Diary();
        diary.notes = (List<String>) create(new Loader().define(emptyList));

        assertThat(Snapshots.copy(Schema.of(Diary::new), diary).notes).isSameAs(Collections.emptyList());
    }
}
