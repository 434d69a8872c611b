package io.balsa.raft.internal.storage.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.regex.Pattern;

/**
 * Knows the owners of files. What root creates belongs to the owner of the directory around it, since root often runs a command for a
 * service that has a user of its own.
 */
public final class FileOwners {
    private static final Path THIS_PROCESS = Path.of("/proc/self");
    private static final Pattern PLAIN = Pattern.compile("[\\w/.:@%+,-]+");
    private static final Integer ROOT = 0;
    private static final Integer ONE = 1;

    private FileOwners() {}

    /** Gives a new file of root the owner and the group of the directory that it is in. */
    public static void inherit(Path file) throws IOException {
        Path parent = file.toAbsolutePath().getParent();
        if (parent != null) {
            give(file, parent);
        }
    }

    /**
     * Gives a new file of root the owner and the group of a directory. Other users can't give files away, and their files stay as they are.
     * The owner of the directory may have put a link in its place. Such a link to another file changes nothing.
     */
    public static void give(Path file, Path directory) throws IOException {
        if (!file.getFileSystem().supportedFileAttributeViews().contains("unix")
                || !ROOT.equals(Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS))
                || ROOT.equals(Files.getAttribute(directory, "unix:uid"))
                || hasOtherNames(file)) {
            return;
        }
        PosixFileAttributes wanted = Files.readAttributes(directory, PosixFileAttributes.class);
        PosixFileAttributeView view =
                Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        try {
            view.setGroup(wanted.group());
            view.setOwner(wanted.owner());
        } catch (IOException mayNotGive) {
            // In a container, root may lack this right. It can still use the file itself.
        }
    }

    private static boolean hasOtherNames(Path file) throws IOException {
        return !Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)
                && !ONE.equals(Files.getAttribute(file, "unix:nlink", LinkOption.NOFOLLOW_LINKS));
    }

    /** Whether this process lacks the right to open a file. A missing file is none that it may not open. */
    public static boolean isForbidden(Path file, AccessMode... modes) {
        try {
            file.getFileSystem().provider().checkAccess(file, modes);
            return false;
        } catch (AccessDeniedException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** The name of the user of this process, or the number of a user without a name. */
    public static String user() {
        return Files.exists(THIS_PROCESS) ? ownerOf(THIS_PROCESS) : System.getProperty("user.name");
    }

    /** The name of the owner of a file, or of the nearest directory above it that this process can see. */
    public static String ownerOf(Path file) {
        for (Path path = file.toAbsolutePath(); path != null; path = path.getParent()) {
            try {
                return Files.getOwner(path).getName();
            } catch (IOException | UnsupportedOperationException unknown) {
                // The directory above may be open to this process.
            }
        }
        return "?";
    }

    /** A path as an argument of a command that the user types in a shell, in any directory. */
    public static String forShell(Path file) {
        String path = file.toAbsolutePath().toString();
        return PLAIN.matcher(path).matches() ? path : "'" + path.replace("'", "'\\''") + "'";
    }

    /** Says why this process may not open a file, for messages that name the file already. */
    public static String refusalOf(Path file) {
        return Files.notExists(file)
                ? "user '" + user() + "' may not create it in a directory of '" + ownerOf(file) + "'"
                : "user '" + user() + "' may not open it, because it belongs to '" + ownerOf(file) + "'";
    }
}
