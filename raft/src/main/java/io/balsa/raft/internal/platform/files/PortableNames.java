package io.balsa.raft.internal.platform.files;

import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives different names different files, also where the file system ignores case, drops a trailing dot, or reserves {@code con} for a device.
 *
 * <p>There, a name that could collide is escaped: its dots become {@code +}, and another {@code +} and the hexadecimal bit mask of its capital
 * letters follow. So {@code Acme} becomes {@code Acme+1}. That happens before any collision, since two names may be created at once. An existing
 * file keeps its form, so a directory of an earlier version or from another system opens.
 */
public final class PortableNames {
    private static final Pattern RESERVED_BY_WINDOWS =
            Pattern.compile("(?i)(con|prn|aux|nul|com[0-9]|lpt[0-9])(\\..*)?|.*\\.");

    private PortableNames() {}

    /**
     * The file of a name. Neither it nor its directory needs to exist.
     *
     * @param name up to 64 ASCII letters, digits, dots, underscores and hyphens
     * @throws StorageException if the directory must be listed, and that fails
     */
    public static Path resolve(Path directory, String prefix, String name, String suffix) {
        Path plain = directory.resolve(prefix + name + suffix);
        Path escaped = directory.resolve(prefix + escape(name) + suffix);
        try {
            if (Files.exists(escaped) || isUnusable(plain, name + suffix)) {
                return escaped;
            }
            boolean mayCollide = (capitalsOf(name) != 0 || isReserved(plain)) && ignoresCase(directory);
            // Only the listing shows whose file it is: that of another name may have been created just now.
            return !mayCollide || (Files.exists(plain) && isListed(plain, name + suffix)) ? plain : escaped;
        } catch (IOException e) {
            throw new StorageException("can't list " + directory + ": " + e.getMessage(), e);
        }
    }

    /** The name that {@link #resolve} has put between a prefix and a suffix. */
    public static String nameOf(String stem) {
        String name = stem.substring(0, Math.max(0, stem.lastIndexOf('+'))).replace('+', '.');
        return escape(name).equals(stem) ? name : stem;
    }

    /** For a file that others find by its name, and which so can't be escaped. Throws if that name leads to another file or to a device. */
    public static void requireUsable(Path file) throws IOException {
        if (isUnusable(file, file.getFileName().toString())) {
            throw new IOException("this file system reserves the name '" + file.getFileName()
                    + "', or has a file whose name differs only in case; use another name");
        }
    }

    private static String escape(String name) {
        return name.replace('.', '+') + "+" + Long.toHexString(capitalsOf(name));
    }

    private static long capitalsOf(String name) {
        long mask = 0;
        for (int i = 0; i < name.length(); i++) {
            mask |= Character.isUpperCase(name.charAt(i)) ? 1L << i : 0;
        }
        return mask;
    }

    private static boolean isReserved(Path file) {
        return RESERVED_BY_WINDOWS.matcher(file.getFileName().toString()).matches();
    }

    private static boolean isUnusable(Path file, String ending) throws IOException {
        if (PlatformFiles.IS_WINDOWS && isReserved(file)) {
            return true;
        }
        // Where case matters, the first test saves the listing.
        return Files.exists(inOtherCase(file)) && Files.exists(file) && !isListed(file, ending);
    }

    /** Whether the directory has the file, and spells the end of its name exactly like this. */
    private static boolean isListed(Path file, String ending) throws IOException {
        String wanted = file.getFileName().toString();
        try (Stream<Path> files = Files.list(file.toAbsolutePath().getParent())) {
            return files.map(listed -> listed.getFileName().toString())
                    .anyMatch(name -> name.equalsIgnoreCase(wanted) && name.endsWith(ending));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Writes nothing: it looks up a file of the directory, or of the nearest one above it that has any, in another case. */
    private static boolean ignoresCase(Path directory) {
        for (Path above = directory.toAbsolutePath(); above != null; above = above.getParent()) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(above, PortableNames::hasAsciiWord)) {
                for (Path file : files) {
                    Path other = inOtherCase(file);
                    if (Files.exists(other)) {
                        return !isListed(other, other.getFileName().toString());
                    } else if (Files.exists(file)) {
                        return false;
                    }
                }
            } catch (IOException | DirectoryIteratorException missingOrUnreadable) {
                // The directory above decides.
            }
        }
        return false;
    }

    /** The locale may be unable to spell other names. */
    private static boolean hasAsciiWord(Path file) {
        return file.getFileName().toString().matches("[ -~]*[A-Za-z][ -~]*");
    }

    private static Path inOtherCase(Path file) {
        char[] name = file.getFileName().toString().toCharArray();
        for (int i = 0; i < name.length; i++) {
            if (name[i] <= 'z') {
                name[i] = Character.isUpperCase(name[i])
                        ? Character.toLowerCase(name[i])
                        : Character.toUpperCase(name[i]);
            }
        }
        return file.resolveSibling(new String(name));
    }
}
