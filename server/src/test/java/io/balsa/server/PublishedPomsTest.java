package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;

/** The POMs of the published artifacts meet the rules of Maven Central, and depend only on published artifacts. */
class PublishedPomsTest {
    private static final Element ROOT = pom("pom.xml");
    private static final Element BOM = pom("integrations/bom/pom.xml");
    private static final Map<String, Element> PUBLISHED = modules()
            .map(module -> pom(module + "/pom.xml"))
            .collect(Collectors.toMap(pom -> text(pom, "artifactId"), pom -> pom));

    /** The directories of the published artifacts. */
    static Stream<String> modules() {
        return children(child(ROOT, "modules").orElseThrow(), "module")
                .map(Node::getTextContent)
                .filter(module -> !text(pom(module + "/pom.xml"), "properties", "maven.deploy.skip")
                        .equals("true"));
    }

    static Path jar(String module) {
        String name = text(pom(module + "/pom.xml"), "artifactId") + "-" + text(ROOT, "version") + ".jar";
        return Repository.file(module).resolve("target").resolve(name);
    }

    private static Element pom(String path) {
        try {
            return DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(Repository.file(path).toFile())
                    .getDocumentElement();
        } catch (Exception e) {
            throw new IllegalStateException(path, e);
        }
    }

    private static Stream<Element> children(Node parent, String name) {
        NodeList all = parent.getChildNodes();
        return IntStream.range(0, all.getLength())
                .mapToObj(all::item)
                .filter(node -> node.getNodeName().equals(name))
                .map(Element.class::cast);
    }

    private static Optional<Element> child(Node parent, String name) {
        return children(parent, name).findFirst();
    }

    /** The text of an element, without the spaces between its parts; empty without such an element. */
    private static String text(Node parent, String... path) {
        Optional<Node> found = Optional.of(parent);
        for (String name : path) {
            found = found.flatMap(node -> child(node, name));
        }
        return found.map(node -> node.getTextContent().replaceAll("\\s+", " ").strip())
                .orElse("");
    }

    private static List<Element> dependencies(Node parent) {
        return child(parent, "dependencies").stream()
                .flatMap(dependencies -> children(dependencies, "dependency"))
                .toList();
    }

    @Test
    void eachHasANameAndADescription() {
        assertThat(PUBLISHED).containsKeys("balsa-bom", "balsa-raft", "balsa-lock", "balsa-testing");
        PUBLISHED.forEach((artifact, pom) -> {
            assertThat(text(pom, "name")).as("name of %s", artifact).isNotEmpty();
            assertThat(text(pom, "description"))
                    .as("description of %s", artifact)
                    .isNotEmpty();
        });
    }

    /** Without a module name, Java derives it from the name of the file, so it would change with the file. */
    @Test
    void eachJarHasAModuleName() {
        assertThat(modules().filter(module -> !module.equals("integrations/bom")))
                .isNotEmpty()
                .allSatisfy(module -> {
                    Path description = Repository.file(module).resolve("src/main/module/module-info.java");
                    if (!Files.exists(description)) {
                        assertThat(text(pom(module + "/pom.xml"), "build"))
                                .as("the module name of %s", module)
                                .contains("io.balsa.");
                    }
                });
    }

    /** An artifact that contains its libraries, and names them in its POM, would add them twice. */
    @Test
    void noneHasItsLibrariesInside() {
        PUBLISHED.forEach((artifact, pom) ->
                assertThat(text(pom, "build")).as("plugins of %s", artifact).doesNotContain("maven-shade-plugin"));
    }

    @Test
    void theRootSaysWhereTheProjectIsAndTheBomSaysTheSame() {
        for (String part : List.of("url", "licenses", "developers", "scm", "version", "groupId")) {
            assertThat(text(ROOT, part)).as(part).isNotEmpty().isEqualTo(text(BOM, part));
        }
        assertThat(text(BOM, "properties", "balsa.url")).isEqualTo(text(ROOT, "properties", "balsa.url"));
    }

    /** With one version, a single command of docs/internals/releasing.md sets the next one. */
    @Test
    void allPartsHaveOneVersion() {
        String version = text(ROOT, "version");
        children(child(ROOT, "modules").orElseThrow(), "module")
                .map(Node::getTextContent)
                .forEach(module -> {
                    Element pom = pom(module + "/pom.xml");
                    assertThat(
                                    text(pom, "parent", "groupId").equals("io.balsa")
                                            ? text(pom, "parent", "version")
                                            : text(pom, "version"))
                            .as(module)
                            .isEqualTo(version);
                });
        assertThat(Repository.lines("docs/guide/spring-boot.md")).contains("  <version>" + version + "</version>");
        assertThat(Repository.lines("docs/internals/releasing.md"))
                .anyMatch(line -> line.startsWith("from=" + version + " "));
    }

    @Test
    void noneNeedsAnArtifactThatIsNotPublished() {
        PUBLISHED.forEach((artifact, pom) -> {
            for (String part : List.of("repositories", "pluginRepositories", "distributionManagement")) {
                assertThat(child(pom, part)).as("%s of %s", part, artifact).isEmpty();
            }
            for (Element dependency : dependencies(pom)) {
                assertThat(text(dependency, "systemPath")).as(artifact).isEmpty();
                assertThat(text(dependency, "type"))
                        .as(
                                "a dependency of %s; ${balsa.test.jar.type} stands for test-jar, which is not published",
                                artifact)
                        .isNotEqualTo("test-jar");
                if (text(dependency, "groupId").equals("io.balsa")
                        && !text(dependency, "scope").equals("test")) {
                    assertThat(PUBLISHED)
                            .as("a dependency of %s", artifact)
                            .containsKey(text(dependency, "artifactId"));
                }
            }
        });
    }

    @Test
    void theDocumentNamesThemAll() {
        assertThat(String.join(" ", Repository.lines("docs/internals/releasing.md")))
                .contains(PUBLISHED.keySet().stream()
                        .map(artifact -> "`" + artifact + "`")
                        .toList());
    }

    @Test
    void theBomHasAllArtifactsThatApplicationsUse() {
        assertThat(dependencies(child(BOM, "dependencyManagement").orElseThrow()).stream()
                        .filter(dependency -> text(dependency, "groupId").equals("io.balsa"))
                        .map(dependency -> text(dependency, "artifactId")))
                .containsExactlyInAnyOrderElementsOf(PUBLISHED.keySet().stream()
                        .filter(artifact -> !artifact.equals("balsa-bom"))
                        .toList());
    }

    @Test
    void theBomHasTheVersionsOfOtherLibrariesThatBalsaIsBuiltWith() {
        for (Element dependency :
                dependencies(child(BOM, "dependencyManagement").orElseThrow())) {
            String artifact = text(dependency, "artifactId");
            if (!text(dependency, "groupId").equals("io.balsa")) {
                String name = dependencies(child(ROOT, "dependencyManagement").orElseThrow()).stream()
                        .filter(own -> text(own, "artifactId").equals(artifact))
                        .map(own -> text(own, "version").replaceAll("[${}]", ""))
                        .findFirst()
                        .orElseThrow();
                assertThat(text(dependency, "version")).as(artifact).isEqualTo(text(ROOT, "properties", name));
            }
        }
    }
}
