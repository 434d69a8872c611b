package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The check finds each kind of change by which a library breaks compiled code. */
@Tag("slow")
class LinkCheckTest {
    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0} becomes {1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            interface L { int m(); }       | interface L { long m(); }               | class U { void u(L l) { l.m(); } }           | no such method: L.m()int
            interface L { void m(); }      | interface L {}                          | class U { Runnable u(L l) { return l::m; } } | no such method: L.m()void
            interface L { void m(); }      | class L { void m() {} }                 | class U { void u(L l) { l.m(); } }           | class and interface
            interface L { void m(); }      | interface L { void m(int i); }          | class U { L l = () -> {}; }                  | lambda does not implement
            interface L {}                 | interface L { void m(); }               | class U implements L {}                      | does not implement
            class L {}                     | abstract class L { abstract void m(); } | class U extends L {}                         | does not implement
            class L {}                     | final class L {}                        | class U extends L {}                         | final class
            class L {}                     | class L { L(int i) {} }                 | class U extends L {}                         | no such constructor
            class L {}                     | class L { L(int i) {} }                 | class U { Object o = new L(); }              | no such constructor
            class L {}                     | abstract class L {}                     | class U { Object o = new L(); }              | instantiates
            class L {}                     | class Moved {}                          | class U { Object o = L.class; }              | no class L
            class L {}                     | class Moved {}                          | class U { L l; }                             | no class L
            class L { void m() {} }        | class L { private void m() {} }         | class U { void u(L l) { l.m(); } }           | IllegalAccess
            class L { static void m() {} } | class L { void m() {} }                 | class U { void u() { L.m(); } }              | L.m()void
            class L extends Exception {}   | class L {}                              | class U { Exception e = new L(); }           | VerifyError
            enum L { A }                   | enum L { B }                            | class U { Object o = L.A; }                  | no such field: L.A
            @Retention(RetentionPolicy.RUNTIME) @interface L {} | class Moved {}     | @L class U {}                                | no class L
            """)
    void aChangeOfALibraryIsFound(String before, String after, String user, String error) throws IOException {
        List<Path> original = List.of(compile(before, List.of()));
        Path classes = compile(user, original);

        assertThat(LinkCheck.errorsOf(classes, original)).isEmpty();
        assertThat(LinkCheck.errorsOf(classes, List.of(compile(after, List.of()))))
                .anyMatch(found -> found.startsWith("U: ") && found.contains(error));
    }

    private Path compile(String source, List<Path> libraries) throws IOException {
        Path classes = Files.createTempDirectory(directory, "classes");
        Files.writeString(classes.resolve("Source.java"), "import java.lang.annotation.*; " + source);
        Javac.compile(classes, classes, libraries);
        return classes;
    }
}
