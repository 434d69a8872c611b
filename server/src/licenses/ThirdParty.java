import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Writes THIRD-PARTY.txt: the libraries of the SBOM, their licences, and the licence files in their jars. The build runs it with four arguments:
 * the SBOM as XML, the class path of the libraries, this directory, and the file to write.
 *
 * <p>It fails if no licence of a library is accepted, or if that licence needs a copyright notice that neither the jar nor copyrights.txt has.
 */
public final class ThirdParty {
    private static final String APACHE = "Apache-2.0";

    /** In the order of preference, for libraries that offer a choice. This directory has the texts of all but the first. */
    private static final List<String> ACCEPTED = List.of(APACHE, "MIT", "BSD-2-Clause", "BSD-3-Clause", "EPL-2.0");

    private static final Pattern LICENCE_FILE = Pattern.compile("(?i)(?!.*\\.class$).*(licen[cs]e|notice)[^/]*");

    private final Path directory;
    private final List<String> classPath;
    private final List<String> problems = new ArrayList<>();
    private final Set<String> usedLicences = new TreeSet<>();
    /** The names of the files that have each text. */
    private final Map<String, List<String>> filesInJars = new LinkedHashMap<>();

    private ThirdParty(Path directory, List<String> classPath) {
        this.directory = directory;
        this.classPath = classPath;
    }

    public static void main(String[] arguments) throws Exception {
        ThirdParty libraries = new ThirdParty(Path.of(arguments[2]), List.of(arguments[1].split(File.pathSeparator)));
        String text = libraries.describe(components(new File(arguments[0])));
        if (!libraries.problems.isEmpty()) {
            libraries.problems.forEach(System.err::println);
            System.exit(1);
        }
        Files.writeString(Path.of(arguments[3]), text);
    }

    /** The libraries by their coordinates. */
    private static Map<String, Element> components(File sbom) throws Exception {
        Element bom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(sbom).getDocumentElement();
        NodeList all = bom.getElementsByTagName("component");
        Map<String, Element> components = new TreeMap<>();
        for (int i = 0; i < all.getLength(); i++) {
            Element component = (Element) all.item(i);
            // The others are the tool that wrote the SBOM, and the server itself.
            if (component.getParentNode().getParentNode() == bom && component.getParentNode().getNodeName().equals("components")) {
                components.put(first(component, "group") + ":" + first(component, "name") + ":" + first(component, "version"), component);
            }
        }
        components.keySet().removeIf(coordinates -> coordinates.startsWith("io.balsa:"));
        return components;
    }

    private String describe(Map<String, Element> components) throws IOException {
        StringBuilder text = new StringBuilder("balsa.jar contains the following libraries. Of several licences that one offers,"
                + " this is the one\nunder which Balsa distributes it. The texts of the licences follow.\n\n");
        for (Map.Entry<String, Element> component : components.entrySet()) {
            text.append(describe(component.getKey(), component.getValue()));
        }
        for (String licence : usedLicences) {
            Path file = directory.resolve(licence.equals(APACHE) ? "../../../LICENSE" : licence + ".txt");
            text.append(heading(licence)).append(Files.readString(file));
        }
        filesInJars.forEach((content, names) -> text.append(heading(String.join("\n", names))).append(content));
        return text.toString();
    }

    private String describe(String coordinates, Element component) throws IOException {
        String artifact = first(component, "name");
        List<String> offered = all(component, "id");
        String licence = ACCEPTED.stream().filter(offered::contains).findFirst().orElse(null);
        if (licence == null) {
            problems.add(coordinates + " has no accepted licence; its SPDX IDs are " + offered + ". Remove the library, or review its licence"
                    + " and add it to ThirdParty.java, with its text beside that file.");
            return "";
        }
        usedLicences.add(licence);
        StringBuilder lines = new StringBuilder(coordinates + "  " + licence + "\n");
        boolean hasNotice = addFilesOfJars(artifact + "-" + first(component, "version"));
        for (String line : Files.readAllLines(directory.resolve("copyrights.txt"))) {
            String[] columns = line.split(" \\| ", 4);
            if (columns[0].equals(artifact)) {
                hasNotice |= columns[1].equals(licence);
                usedLicences.add(columns[1]);
                lines.append("    " + columns[2] + " (" + columns[1] + "): " + columns[3] + "\n");
            }
        }
        if (!hasNotice && !licence.equals(APACHE)) {
            problems.add(coordinates + " is under " + licence + ", which needs its copyright notice. Add that to copyrights.txt.");
        }
        return lines.toString();
    }

    /** Returns whether the jars of a library have licence files. */
    private boolean addFilesOfJars(String baseName) throws IOException {
        boolean hasFiles = false;
        for (String path : classPath) {
            String name = new File(path).getName();
            if (!name.startsWith(baseName)) {
                continue;
            }
            try (ZipFile jar = new ZipFile(path)) {
                for (ZipEntry entry : Collections.list(jar.entries())) {
                    if (LICENCE_FILE.matcher(entry.getName()).matches()) {
                        String content = new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
                        filesInJars.computeIfAbsent(content, same -> new ArrayList<>()).add(name + ": " + entry.getName());
                        hasFiles = true;
                    }
                }
            }
        }
        return hasFiles;
    }

    private static String heading(String title) {
        return "\n" + "=".repeat(80) + "\n" + title + "\n" + "=".repeat(80) + "\n\n";
    }

    private static String first(Element parent, String name) {
        return all(parent, name).get(0);
    }

    private static List<String> all(Element parent, String name) {
        NodeList nodes = parent.getElementsByTagName(name);
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < nodes.getLength(); i++) {
            texts.add(nodes.item(i).getTextContent());
        }
        return texts;
    }
}
