package io.balsa.bench.command;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Links the benchmarks to another build of Balsa, whose internal classes may be in other packages. Otherwise a JVM
 * would load each moved class from this build, and measure a mixture of both.
 */
final class MovedClasses {
    /** Its groups are the module and the simple name, which a move keeps. */
    private static final Pattern CLASS = Pattern.compile("io/balsa/(\\w+)/(?:\\w+/)*([\\w$]+)");

    /** This class of the benchmarks is outside their packages, since it needs a package-private constructor. */
    private static final String IN_BALSAS_PACKAGE = "io/balsa/statemachine/LargeStateMachine.class";

    /** The classes of the other build, by {@link #moduleAndName}. */
    private final Map<String, List<String>> classes;

    MovedClasses(Path otherBuild) throws IOException {
        try (ZipFile jar = new ZipFile(otherBuild.toFile())) {
            classes = jar.stream()
                    .map(entry -> entry.getName().replaceFirst("\\.class$", ""))
                    .filter(CLASS.asMatchPredicate())
                    .collect(Collectors.groupingBy(MovedClasses::moduleAndName));
        } catch (ZipException e) {
            throw new IllegalArgumentException(otherBuild + " is not a jar", e);
        }
    }

    private static String moduleAndName(String name) {
        return CLASS.matcher(name).replaceFirst("$1/$2");
    }

    /** Writes a jar with a copy of each benchmark class that uses a moved class. */
    void writeRelinkedBenchmarks(Path target) throws IOException {
        Path code = Path.of(URI.create(
                getClass().getProtectionDomain().getCodeSource().getLocation().toString()));
        try (FileSystem jar = Files.isDirectory(code) ? null : FileSystems.newFileSystem(code);
                ZipOutputStream copies = new ZipOutputStream(Files.newOutputStream(target))) {
            Path root = jar == null ? code : jar.getPath("/");
            try (Stream<Path> files = Files.walk(root.resolve("io/balsa/bench"))) {
                for (Path file : Stream.concat(files, Stream.of(root.resolve(IN_BALSAS_PACKAGE)))
                        .filter(each -> each.toString().endsWith(".class"))
                        .toList()) {
                    byte[] original = Files.readAllBytes(file);
                    byte[] relinked = relink(original);
                    if (!Arrays.equals(original, relinked)) {
                        String name = root.relativize(file).toString();
                        copies.putNextEntry(new ZipEntry(name.replace(File.separatorChar, '/')));
                        copies.write(relinked);
                    }
                }
            }
        }
    }

    /** A class file names classes only in the strings of its constant pool (JVMS 4.4), and has no offsets into it. */
    private byte[] relink(byte[] classFile) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(classFile));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(in.readLong());
        int count = in.readUnsignedShort();
        out.writeShort(count);
        for (int index = 1; index < count; index++) {
            int tag = in.readByte();
            out.writeByte(tag);
            switch (tag) {
                case 1 -> out.writeUTF(CLASS.matcher(in.readUTF()).replaceAll(name -> replacementFor(name.group())));
                case 5, 6 -> {
                    // A long or a double takes two indexes.
                    out.writeLong(in.readLong());
                    index++;
                }
                case 7, 8, 16, 19, 20 -> out.write(in.readNBytes(2));
                case 15 -> out.write(in.readNBytes(3));
                default -> out.write(in.readNBytes(4));
            }
        }
        in.transferTo(out);
        return bytes.toByteArray();
    }

    /** Of several classes with one simple name, such as a class and its public adapter, the nearest is the same. */
    private String replacementFor(String name) {
        return Matcher.quoteReplacement(classes.getOrDefault(moduleAndName(name), List.of()).stream()
                .min(Comparator.comparing((String other) -> -commonFolders(name, other))
                        .thenComparing(String::length))
                .orElse(name));
    }

    private static long commonFolders(String first, String second) {
        return Stream.of(first.split("/", -1))
                .filter(List.of(second.split("/", -1))::contains)
                .count();
    }
}
