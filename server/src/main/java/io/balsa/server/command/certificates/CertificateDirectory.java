package io.balsa.server.command.certificates;

import io.balsa.raft.internal.network.tls.CertificateAuthority;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.platform.files.PortableNames;
import io.balsa.raft.tls.TlsFileException;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** A directory with an authority and the certificates that it has signed: {@code NAME.pem}, with its key in {@code NAME-key.pem}. */
final class CertificateDirectory {
    private static final String AUTHORITY = "authority";

    private final Path path;
    private final List<Path> written = new ArrayList<>();

    CertificateDirectory(Path path) {
        this.path = path;
    }

    Path certificate(String name) {
        return path.resolve(name + ".pem");
    }

    Path key(String name) {
        return path.resolve(name + "-key.pem");
    }

    /** The files that this process has written. */
    List<Path> written() {
        return written;
    }

    /** Whether the directory has an authority that can sign. Fails if a part of it is missing. */
    boolean hasAuthority() {
        boolean hasCertificate = exists(certificate(AUTHORITY));
        boolean hasKey = exists(key(AUTHORITY));
        if (hasCertificate != hasKey) {
            Path missing = hasKey ? certificate(AUTHORITY) : key(AUTHORITY);
            Path present = hasKey ? key(AUTHORITY) : certificate(AUTHORITY);
            throw new CommandFailure(
                    ExitCode.USAGE,
                    missing + " is missing, and " + present + " exists; bring back the missing file, or give another"
                            + " --directory to begin a new authority");
        }
        return hasKey;
    }

    CertificateAuthority authority() {
        try {
            return CertificateAuthority.open(certificate(AUTHORITY), key(AUTHORITY));
        } catch (TlsFileException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        }
    }

    /** Fails if there are files of this name. */
    void requireAbsent(String name) {
        for (Path file : List.of(certificate(name), key(name))) {
            try {
                PortableNames.requireUsable(file);
            } catch (IOException e) {
                throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
            }
            if (exists(file)) {
                throw alreadyThere(file, null);
            }
        }
    }

    private static boolean exists(Path file) {
        return Files.exists(file, LinkOption.NOFOLLOW_LINKS);
    }

    private static CommandFailure alreadyThere(Path file, IOException cause) {
        return new CommandFailure(
                ExitCode.USAGE,
                file + " exists, and is not overwritten; to renew it, move it and its key elsewhere first",
                cause);
    }

    /** Writes the key, which only its owner may read, and the certificate. */
    void write(String name, CertificateAuthority.Issued issued) {
        create(key(name), issued.key(), "rw-------");
        create(certificate(name), issued.certificate(), "rw-r--r--");
    }

    private void create(Path file, String text, String permissions) {
        try {
            Files.createDirectories(path);
            createFile(file, text, permissions);
            written.add(file);
        } catch (FileAlreadyExistsException e) {
            throw alreadyThere(file, e);
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.FAILURE, "can't write " + file + ": " + FileTrouble.reasonOf(e) + "; delete it", e);
        }
    }

    /** @throws FileAlreadyExistsException instead of overwriting a file */
    static void createFile(Path file, String text, String permissions) throws IOException {
        // Set when the file is created, so that no other user can open it before.
        FileAttribute<?>[] attributes =
                PlatformFiles.withPermissions(file, PosixFilePermissions.fromString(permissions));
        Files.write(Files.createFile(file, attributes), text.getBytes(StandardCharsets.US_ASCII));
    }
}
