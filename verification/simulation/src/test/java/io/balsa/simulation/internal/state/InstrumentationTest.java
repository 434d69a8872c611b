package io.balsa.simulation.internal.state;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.MTD_void;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.DiskState;
import io.balsa.simulation.state.DiskStateCheck;
import io.balsa.testrules.TestTimeouts;
import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassHierarchyResolver.ClassHierarchyInfo;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A {@link DiskStateCheck} either has its crash points, or says that it lacks them. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class InstrumentationTest {
    private static final ClassDesc THREAD = ClassDesc.of(Thread.class.getName());

    @TempDir
    Path temporary;

    /** Saves its position after its data, once it has taken all commands. Only a crash point can come between. */
    static final class PositionApart implements DiskState {
        private final Path directory;

        PositionApart(Path directory) {
            this.directory = directory;
        }

        /** Checks this store with 20 seeds. */
        public static void main(String[] options) {
            DiskStateCheck<PositionApart> check = DiskStateCheck.of(PositionApart::new)
                    .command("add", _ -> new byte[1])
                    .read("the count", store -> store.count());
            (List.of(options).contains("opt-out") ? check.withoutInstrumentation() : check).run(20);
            System.out.println("the store has passed");
        }

        private long count() {
            return directory.resolve("count").toFile().length();
        }

        @Override
        public byte[] position() throws IOException {
            return Files.exists(directory.resolve("position"))
                    ? Files.readAllBytes(directory.resolve("position"))
                    : null;
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] position) throws IOException {
            Files.write(directory.resolve("count"), new byte[(int) count() + commands.size()]);
            Files.write(directory.resolve("position"), position);
            return Collections.nCopies(commands.size(), null);
        }

        @Override
        public void sync() {}

        @Override
        public void checkpoint(Path target) throws IOException {
            Files.createDirectory(target);
            for (String file : List.of("count", "position")) {
                Files.copy(directory.resolve(file), target.resolve(file));
            }
        }

        @Override
        public void close() {}
    }

    /** A class in ASM's place that can read nothing, like a version that is older than the JVM. */
    private Path unusableAsm() throws IOException {
        Path root = temporary.resolve("asm");
        Path file = Files.createDirectories(root.resolve("org/objectweb/asm")).resolve("ClassReader.class");
        Files.write(file, ClassFile.of().build(ClassDesc.of("org.objectweb.asm.ClassReader"), _ -> {}));
        return root;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    unusable ASM    | default | store the data and the position in one atomic write
                    no attaching    | default | its Java agent can't attach
                    no agent's jar  | default | call withoutInstrumentation()
                    no agent's jar  | opt-out | the store has passed
                    """)
    void aBrokenStorePassesOnlyIfTheTestOptsOut(String jvm, String option, String expected) throws Exception {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !(jvm.equals("no agent's jar") && entry.contains("byte-buddy")))
                .collect(Collectors.joining(File.pathSeparator));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-XX:" + (jvm.equals("no attaching") ? "-" : "+") + "EnableDynamicAgentLoading");
        command.add("-XX:TieredStopAtLevel=1");
        command.add("-Djava.io.tmpdir=" + temporary);
        command.addAll(List.of(PositionApart.class.getName(), option));
        Path output = temporary.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment()
                .put(
                        "CLASSPATH",
                        jvm.equals("unusable ASM") ? unusableAsm() + File.pathSeparator + classPath : classPath);

        Process process = builder.start();
        try {
            int exitCode = process.waitFor();
            assertThat(output).content().contains(expected);
            assertThat(exitCode).isEqualTo(option.equals("opt-out") ? 0 : 1);
        } finally {
            process.destroyForcibly();
        }
    }

    /** A class of this package with the static method {@code run}. */
    private static byte[] classWith(String simpleName, Consumer<CodeBuilder> code) {
        return ClassFile.of()
                .build(
                        ClassDesc.of(InstrumentationTest.class.getPackageName(), simpleName),
                        type -> type.withMethodBody(
                                "run", MTD_void, ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC, code));
    }

    private static void spin(CodeBuilder code, int calls) {
        for (int call = 0; call < calls; call++) {
            code.invokestatic(THREAD, "onSpinWait", MTD_void);
        }
    }

    private static int crashPointsIn(Class<?> type) throws Exception {
        AtomicInteger points = new AtomicInteger();
        CrashPoints.during(() -> type.getMethod("run").invoke(null), points::incrementAndGet);
        return points.get();
    }

    @Test
    void aMethodThatWouldBeTooLargeFailsEachCheck() throws Exception {
        Class<?> large = MethodHandles.lookup().defineClass(classWith("Large", code -> {
            spin(code, 20_000);
            code.return_();
        }));

        for (int check = 0; check < 2; check++) {
            assertThatThrownBy(() -> CrashPoints.addTo(large))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("Large", "its code can't be changed", "withoutInstrumentation()");
        }
    }

    /** The crash points put the end of the method beyond the 32 KiB that an ordinary jump can span. */
    @Test
    void aJumpThatBecomesTooLongIsWidened() throws Exception {
        Class<?> far = MethodHandles.lookup().defineClass(classWith("Far", code -> code.iconst_1()
                .ifThen(then -> spin(then, 5_000))
                .return_()));

        CrashPoints.addTo(far);

        assertThat(crashPointsIn(far)).isEqualTo(5_000);
    }

    @Test
    void aClassThatNamesAnAbsentOneIsInstrumented() throws Exception {
        ClassDesc absent = ClassDesc.of("com.example.Absent");
        ClassDesc other = ClassDesc.of("com.example.AlsoAbsent");
        ClassHierarchyResolver hierarchy =
                ClassHierarchyResolver.defaultResolver().orElse(_ -> ClassHierarchyInfo.ofClass(CD_Object));
        // Where the two branches join, a new frame would need the common superclass of both types.
        byte[] bytes = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(hierarchy))
                .build(
                        ClassDesc.of(InstrumentationTest.class.getPackageName(), "Optional"),
                        type -> type.withMethodBody(
                                "run", MTD_void, ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC, code -> {
                                    code.iconst_1()
                                            .ifThenElse(
                                                    then -> then.aconst_null().checkcast(absent), otherwise -> otherwise
                                                            .aconst_null()
                                                            .checkcast(other))
                                            .pop();
                                    spin(code, 1);
                                    code.return_();
                                }));
        Class<?> optional = MethodHandles.lookup().defineClass(bytes);

        CrashPoints.addTo(optional);

        assertThat(crashPointsIn(optional)).isEqualTo(1);
    }

    @Test
    void aClassKeepsItsCrashPointsWhenAnotherAgentRetransformsIt() throws Exception {
        Class<?> mocked = MethodHandles.lookup().defineClass(classWith("Mocked", code -> {
            spin(code, 2);
            code.return_();
        }));
        CrashPoints.addTo(mocked);

        ByteBuddyAgent.install().retransformClasses(mocked);

        assertThat(crashPointsIn(mocked)).isEqualTo(2);
    }

    @Test
    void aClassLoaderWithoutTheSimulatorIsNamed() {
        byte[] bytes = classWith("Isolated", CodeBuilder::return_);
        Class<?> isolated = new ClassLoader(null) {
            Class<?> define() {
                return defineClass(null, bytes, 0, bytes.length);
            }
        }.define();

        assertThatThrownBy(() -> CrashPoints.addTo(isolated)).hasMessageContaining("its class loader does not see");
    }
}
