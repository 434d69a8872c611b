package io.balsa.bench.report;

import static io.balsa.bench.report.SampleRun.DURABLE;
import static io.balsa.bench.report.SampleRun.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.bench.report.Measurement.Figure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Element;

@Tag("slow")
@Tag("full")
class HtmlReportTest {
    private static final Map<String, String> FACTS = Map.of("began", "23 November 2026");

    @TempDir
    private Path directory;

    private Page page(Measurement... measurements) throws IOException {
        return page(new Measurements(List.of(measurements)));
    }

    private Page page(Measurements run) throws IOException {
        return Page.read(HtmlReport.write(run, FACTS, List.of(), directory));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            Balsa against the best peer | fsync, TCP, outstanding 16; 1.58 × jgroups-raft (1.58 to 1.58 in 2 rounds); 0.63 × jgroups-raft (0.63 to 0.63 in 2 rounds)
            Balsa against the best peer | memory, same JVM, outstanding 1; 1.67 × microraft (1.67 to 1.67 in 2 rounds); 0.60 × microraft (0.60 to 0.60 in 2 rounds)
            fsync, TCP                  | 1; balsa; 5,406 (5,304 to 5,508); 185; 259; 481; 1,295; 7,402
            fsync, TCP                  | 256; ratis; –; –; –; –; –; –
            floor benchmark             | sync; 1; 3; 138; 138; 193; 359; 967; 5,525
            log benchmark               | SEGMENT; 16; 64; 64; 89.6; 166; 448; 2,560
            election benchmark          | 212
            """)
    void showsEachFigure(String section, String row) throws IOException {
        assertThat(page(SampleRun.measurements()).section(section).rows()).contains(List.of(row.split("; ", -1)));
    }

    /** Curves over what grows, with floors below latencies; nothing where nothing grows. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            Balsa against the best peer | 1 | 0
            fsync, TCP                  | 3 | 8
            memory, same JVM            | 3 | 0
            log benchmark               | 3 | 6
            election benchmark          | 0 | 0
            """)
    void drawsWhatGrows(String section, int charts, int dashed) throws IOException {
        Page part = page(SampleRun.measurements()).section(section);
        assertThat(part.elements("svg")).hasSize(charts);
        assertThat(part.elements("path"))
                .filteredOn(path -> path.getAttribute("stroke-dasharray").matches("[0-9].*"))
                .hasSize(dashed);
    }

    @Test
    void aLineGoesOnceThroughEachValue() throws IOException {
        assertThat(page(SampleRun.measurements()).section("log benchmark").elements("path"))
                .filteredOn(path -> path.hasAttribute("stroke-linecap"))
                .hasSize(9)
                .allMatch(path -> path.getAttribute("d").matches("M[0-9. ]+h0(L[0-9. ]+h0){2}"));
    }

    @Test
    void eachChartIsAFileWhoseTextIsText() throws IOException {
        Page page = page(SampleRun.measurements());
        try (Stream<Path> files = Files.list(directory.resolve("charts"))) {
            assertThat(files).hasSameSizeAs(page.elements("svg"));
        }
        assertThat(Page.read(directory.resolve("charts/overview.svg")).texts("text"))
                .contains("fsync, TCP, balsa", "731,400");
    }

    @Test
    void whatFailedIsNamedWithTheReason() throws IOException {
        assertThat(page(SampleRun.measurements()).section("fsync, TCP").texts("p"))
                .containsExactly("outstanding 256, ratis " + SampleRun.FAILURE.replace('\0', '\uFFFD'));
        Page page = page(
                Measurement.of("LogBenchmark", "appendAndSync", Map.of("log", "SEGMENT"), Map.of(), "failed: no disk"));
        assertThat(page.texts("h2")).containsExactly("log benchmark", "How it was measured");
        assertThat(page.section("log benchmark").text()).contains("failed: no disk");
    }

    @Test
    void afterAFailedRoundTheFiguresOfTheOthersStay() throws IOException {
        Measurement measured = replication(DURABLE, "ratis", 16, 128, 5);
        Page section = page(measured, new Measurement(measured.trial(), Map.of(), "failed: no leader"))
                .section("fsync, TCP");
        assertThat(section.rows()).singleElement().matches(row -> row.contains("5"));
        assertThat(section.text()).contains("failed: no leader");
    }

    @Test
    void balsaAloneIsComparedWithNoPeer() throws IOException {
        assertThat(page(replication(DURABLE, "balsa", 1, 128, 5))
                        .section("Balsa against the best peer")
                        .rows())
                .containsExactly(List.of("", "not measured", "not measured"));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, Double.NaN, Double.POSITIVE_INFINITY, 0.001, 1e12})
    void strangeFiguresDoNotCostTheReport(double rate) throws IOException {
        Map<String, Figure> strange = Map.of("score", new Figure(rate, "ops/s"), "p50", new Figure(rate, "us"));
        Page page = page(
                new Measurement(replication(DURABLE, "balsa", 256, 128, 1).trial(), strange, ""),
                new Measurement(replication(DURABLE, "ratis", 256, 128, 1).trial(), strange, ""),
                replication(DURABLE, "ratis", 16, 128, 1));
        assertThat(page.section("fsync, TCP").rows()).hasSize(3);
    }

    @Test
    void textOfOthersStaysText() throws IOException {
        String hostile = "</style><script>alert(1)</script>&\"'<img/src=x/onerror=alert(1)>${ratios}$1%s";
        Map<String, Figure> figures = Map.of(hostile, new Figure(1, hostile));
        Measurement one =
                new Measurement(Map.of("benchmark", hostile, hostile, hostile, "size", "1"), figures, hostile);
        Measurement two = new Measurement(Map.of("benchmark", hostile, hostile, "other", "size", "2"), figures, "");
        Page page = Page.read(HtmlReport.write(
                new Measurements(List.of(one, two, replication(DURABLE, hostile, 256, 128, 1))),
                Map.of("began", hostile, hostile, hostile),
                List.of(hostile),
                directory));
        assertThat(page.elements("script")).isEmpty();
        assertThat(page.elements("img")).isEmpty();
        assertThat(page.texts("dd")).containsExactly(hostile, hostile);
        assertThat(page.section("fsync, TCP").rows()).hasSize(1);
        assertThat(page.elements("td")).extracting(Element::getTextContent).contains(hostile);
        assertThat(page.texts("p")).contains(hostile);
    }

    /** It needs neither a network nor other files, nor scripts. */
    @Test
    void thePageStandsAlone() throws IOException {
        Page page = page(SampleRun.measurements());
        // A browser takes the text of a style as it is written, where XML would have references for these.
        assertThat(page.texts("style")).singleElement().asString().doesNotContain("<", ">", "&", "url(", "@import");
        assertThat(page.elements("*"))
                .extracting(Element::getNodeName)
                .doesNotContain("script", "link", "img", "image", "iframe", "object", "embed", "use", "a");
        String source = Files.readString(directory.resolve("report.html"));
        assertThat(source).startsWith("<!DOCTYPE html>\n<html lang=\"en\">").doesNotContain("src=", "href=", "${");
        page(SampleRun.measurements());
        assertThat(directory.resolve("report.html"))
                .as("of the same run")
                .content()
                .isEqualTo(source);
    }
}
