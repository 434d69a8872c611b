package io.balsa.typed.generated;

import com.google.protobuf.ByteString;
import io.balsa.typed.Command;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.FieldModel;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/** Compiles generated sources in memory. It collects them first, since each run of the compiler has a high cost. */
final class BuildCompiler {
    /** How Kotlin names the synthetic field of a class that delegates with {@code by}. */
    private static final String DELEGATE = "$$delegate_0";

    private final List<JavaFileObject> sources = new ArrayList<>();
    private final Map<String, ByteArrayOutputStream> classes = new HashMap<>();

    /** Returns a build with a package and a class loader of its own, which can be used after {@link #compile}. */
    Build add(String source) {
        String name = "build" + sources.size();
        sources.add(SimpleJavaFileObject.forSource(
                URI.create("memory:/" + name + "/Program.java"), "package " + name + "; " + source));
        return new Build(name, source, new Loader(name, source.contains(DELEGATE)));
    }

    void compile() {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter messages = new StringWriter();
        List<String> options = List.of("-proc:none", "-nowarn", "--limit-modules", "java.base");
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            files.setLocationFromPaths(
                    StandardLocation.CLASS_PATH,
                    Stream.of(Command.class, Dice.class, ByteString.class)
                            .map(BuildCompiler::locationOf)
                            .toList());
            if (!compiler.getTask(messages, new Output(files), null, options, null, sources)
                    .call()) {
                throw new IllegalStateException("the generated sources do not compile:\n" + messages);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path locationOf(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Java has no way to declare a synthetic field. */
    private static byte[] withSyntheticDelegate(byte[] bytes) {
        ClassTransform marking = (builder, element) -> {
            if (element instanceof FieldModel field && field.fieldName().equalsString(DELEGATE)) {
                builder.withField(
                        field.fieldName(), field.fieldType(), field.flags().flagsMask() | ClassFile.ACC_SYNTHETIC);
            } else {
                builder.with(element);
            }
        };
        return ClassFile.of().transformClass(ClassFile.of().parse(bytes), marking);
    }

    private final class Output extends ForwardingJavaFileManager<JavaFileManager> {
        Output(JavaFileManager files) {
            super(files);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, FileObject source) {
            return new SimpleJavaFileObject(URI.create("memory:/" + className), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return classes.computeIfAbsent(className, _ -> new ByteArrayOutputStream());
                }
            };
        }
    }

    private final class Loader extends ClassLoader {
        private final boolean hasDelegate;

        Loader(String name, boolean hasDelegate) {
            super(name, BuildCompiler.class.getClassLoader());
            this.hasDelegate = hasDelegate;
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (!name.startsWith(getName() + ".") || !classes.containsKey(name)) {
                throw new ClassNotFoundException(name);
            }
            byte[] compiled = classes.get(name).toByteArray();
            byte[] bytes = hasDelegate ? withSyntheticDelegate(compiled) : compiled;
            return defineClass(name, bytes, 0, bytes.length);
        }
    }
}
