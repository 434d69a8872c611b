package io.balsa.server.keyfiles;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.keyfiles.KeyFile.Syntax;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code .env} files, and other files that resemble properties. In the tables, ~ is a line break. */
class EnvFileTest {
    private final List<String> warnings = new ArrayList<>();
    private final List<String> keys = new ArrayList<>();
    private KeyFile file;

    private List<String> read(Syntax syntax, String content, Charset charset) throws IOException {
        keys.clear();
        warnings.clear();
        file = new KeyFile(new ByteArrayInputStream(content.replace('~', '\n').getBytes(charset)), warnings::add);
        file.read(syntax, key -> keys.add(key.key() + "=<" + new String(key.value(), UTF_8).replace('\n', '~') + ">"));
        return keys;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            textBlock =
                    """
            ENV     | A="x y"                     | A=<x y>             |
            ENV     | export  A = ' x ' # it's    | A=< x >             |
            ENV     | export = 1                  | export=<1>          |
            ENV     | A=x y  # comment            | A=<x y>             |
            ENV     | A=x  ~#---                  | A=<x>               |
            ENV     | A= # comment                | A=<>                |
            ENV     | A=""                        | A=<>                |
            ENV     | A=#fff                      | A=<#fff>            |
            ENV     | A="x # y"#z                 | A=<x # y>           |
            ENV     | A=http://h/?a=b#c           | A=<http://h/?a=b#c> |
            ENV     | A=it's "Å"                  | A=<it's "Å">        |
            ENV     | A=C:\\users\\new\\          | A=<C:\\users\\new\\> |
            ENV     | A="a\\nb\\t\\"\\$c\\d\\\\"  | A=<a~b\t"$c\\d\\>   |
            ENV     | A='a\\n\\'$b'               | A=<a\\n'$b>         |
            ENV     | A="x~~# y~ B=z"             | A=<x~~# y~ B=z>     |
            ENV     | Db:Host=1~Db:Host=2         | Db:Host=<2>         |
            ENV     | A="${B}/x"                  | A=<${B}/x>          | expands no variables
            ENV     | A=$(pwd)                    | A=<$(pwd)>          | expands no variables
            ENV     | A=`pwd`                     | A=<`pwd`>           | expands no variables
            UNKNOWN | A=x#y                       | A=<x#y>             |
            UNKNOWN | A=C\\:\\\\d\\u00e4          | A=<C:\\dä>          |
            UNKNOWN | A="x"                       | A=<"x">             | add --env or --properties
            UNKNOWN | A=x ~                       | A=<x >              | add --env or --properties
            UNKNOWN | A=x\\ny                     | A=<x~y>             | add --env or --properties
            UNKNOWN | a.b="x"                     | a.b=<"x">           | add --env or --properties
            UNKNOWN | port = 1 # y                | port=<1 # y>        | add --env or --properties
            ENV_BY_NAME | A=say "x"               | A=<say "x">         |
            ENV_BY_NAME | A="x"                   | A=<x>               | add --env or --properties
            ENV_BY_NAME | A=room #5               | A=<room>            | add --env or --properties
            PROPERTIES | A="x" # y                | A=<"x" # y>         |
            """)
    void anEntryIsReadHoweverItWasSaved(Syntax syntax, String entry, String expected, String warning)
            throws IOException {
        assertThat(read(syntax, entry, UTF_8)).containsExactly(expected);
        String windows = ("\uFEFF# it's~" + entry + "~~Z=1~").replace("~", "\r\n");
        for (Charset charset : List.of(UTF_8, UTF_16LE)) {
            assertThat(read(syntax, windows, charset)).containsExactly(expected, "Z=<1>");
            assertThat(warnings)
                    .hasSize(warning == null ? 0 : 1)
                    .allMatch(text -> text.startsWith("line 2 ") && text.contains(warning));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            textBlock =
                    """
            ENV     | Z=1~A="secret~B=2     | 2 | A has no closing quote
            ENV     | Z=1~A="secret~B="2"   | 2 | A continues after its closing quote
            ENV     | Z='1~2'~A='a'secret   | 3 | A continues after its closing quote
            ENV     | Z=1~secret            | 2 | must be NAME=value
            ENV     | Z=1~A: secret         | 2 | must be NAME=value
            ENV     | Z=1~set A=secret      | 2 | must be NAME=value
            ENV     | Z=1~;A=secret         | 2 | must be NAME=value
            UNKNOWN | Z=1~export A=secret   | 2 | --env
            UNKNOWN | [db]~host=x           | 1 | INI and CSV are not supported
            UNKNOWN | title = "x"~[db]      | 2 | TOML
            UNKNOWN | key,value~a,1         | 1 | CSV
            """)
    void aFileThatCouldBeMisreadIsRejectedWhole(Syntax syntax, String content, long line, String message) {
        assertThatThrownBy(() -> read(syntax, content, UTF_8))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
        assertThat(file.line()).isEqualTo(line);
        assertThat(keys).isEmpty();
    }

    @Test
    void noEncodingIsGuessed() {
        assertThatThrownBy(() -> read(Syntax.ENV, "Z=1~A=5 €", Charset.forName("windows-1252")))
                .hasMessageContaining("save it as UTF-8");
        assertThat(file.line()).isEqualTo(2);
        assertThat(keys).isEmpty();
    }

    @Test
    void theNameSelectsTheSyntaxUnlessTheContentIsJson() throws IOException {
        assertThat(List.of(".env", "PROD.ENV", ".env.local", ".env-test", ".envrc"))
                .map(Syntax::ofName)
                .containsOnly(Syntax.ENV_BY_NAME);
        assertThat(List.of("-", "a.environment", "app.env.conf"))
                .map(Syntax::ofName)
                .containsOnly(Syntax.UNKNOWN);
        assertThat(Syntax.ofName(".env.properties")).isEqualTo(Syntax.PROPERTIES);
        assertThat(read(Syntax.ofName(".env.jsonl"), "{\"key\":\"a\",\"value\":\"1\"}", UTF_8))
                .containsExactly("a=<1>");
    }
}
