package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.balsa.lock.DistributedLock;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.TestApplications;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.ClassUtils;

/** The documented recipe and {@link BalsaLock}, in compiled Kotlin. */
@Tag("slow")
@Tag("full")
class KotlinCoroutinesTest {
    private static final String COMPILER = "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler";

    @Test
    void aLockLastsAsLongAsItsCoroutine(@TempDir Path directory) throws Exception {
        assumeThat(ClassUtils.isPresent(COMPILER, null))
                .as("the profile remainder adds Kotlin's compiler")
                .isTrue();
        String page = Files.readString(Path.of("../../docs/reference/lock-reference.md"));
        int start = page.indexOf("suspend fun");
        Path source = Files.writeString(
                directory.resolve("Coroutines.kt"),
                Files.readString(Path.of("src/test/resources/Coroutines.kt"))
                        + page.substring(start, page.indexOf("```", start)));
        String[] arguments = {
            "-no-stdlib",
            "-nowarn",
            "-jvm-target",
            "25",
            "-cp",
            System.getProperty("java.class.path"),
            "-d",
            directory.toString(),
            source.toString()
        };
        Class<?> compiler = Class.forName(COMPILER);
        assertThat(compiler.getMethod("exec", PrintStream.class, String[].class)
                        .invoke(compiler.getConstructor().newInstance(), System.err, arguments))
                .hasToString("OK");

        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            Class<?> guarded = loader.loadClass("Guarded");
            TestApplications.single().withClassLoader(loader).withBean(guarded).run(context -> loader.loadClass(
                            "CoroutinesKt")
                    .getMethod("checkAll", DistributedLock.class, guarded)
                    .invoke(null, context.getBean(DistributedLock.class), context.getBean(guarded)));
        }
    }
}
