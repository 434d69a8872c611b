package io.balsa.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Repository;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The build step that collects the licences of the jar's libraries. {@link BalsaJarIT} checks its result. */
@Tag("full")
class ThirdPartyIT {
    @Test
    void anUnknownLicenceOrAMissingNoticeFailsTheBuild(@TempDir Path directory) throws Exception {
        Path sbom = Files.writeString(
                directory.resolve("sbom.xml"),
                "<bom><components>" + component("copyleft", "<id>AGPL-3.0-only</id>")
                        + component("custom", "<name>Our terms</name>") + component("unattributed", "<id>MIT</id>")
                        + component("fine", "<id>Apache-2.0</id>") + "</components></bom>");
        Path licences = Repository.file("server/src/licenses");
        Path result = directory.resolve("THIRD-PARTY.txt");
        Process process = new ProcessBuilder(
                        JarProcess.java(),
                        licences.resolve("ThirdParty.java").toString(),
                        sbom.toString(),
                        "",
                        licences.toString(),
                        result.toString())
                .redirectErrorStream(true)
                .start();

        assertThat(process.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains(
                        "x:copyleft:1 has no accepted licence",
                        "x:custom:1 has no accepted licence",
                        "x:unattributed:1 is under MIT")
                .doesNotContain("x:fine");
        assertThat(process.waitFor()).isEqualTo(1);
        assertThat(result).doesNotExist();
    }

    private static String component(String name, String licence) {
        return "<component><group>x</group><name>" + name + "</name><version>1</version><licenses><license>" + licence
                + "</license></licenses></component>";
    }
}
