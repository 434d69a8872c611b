package io.balsa.server.command.backups;

import io.balsa.raft.internal.base.logging.SecretPaths;
import io.balsa.raft.storage.EncryptionKey;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import io.balsa.server.base.TextFiles;
import io.balsa.server.command.shared.SecretPathConverter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option {@code --key-file}, which names the key of a backup. */
final class BackupKey {
    /** The file may be a backup by mistake. */
    private static final int MAX_FILE_BYTES = 64 << 10;

    @Option(
            names = "--key-file",
            converter = SecretPathConverter.class,
            paramLabel = "KEY",
            description = "File that contains the backup's encryption key: 64 hexadecimal digits, as printed by "
                    + "`openssl rand -hex 32`.")
    private Path file;

    boolean isGiven() {
        return file != null;
    }

    /** @throws CommandFailure if the file has no key */
    EncryptionKeys keys() {
        if (file == null) {
            return EncryptionKeys.NONE;
        }
        try (InputStream content = Files.newInputStream(file)) {
            return EncryptionKeys.of(EncryptionKey.parse(
                    TextFiles.decode("it", content.readNBytes(MAX_FILE_BYTES)).strip()));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "--key-file " + file + ": " + e.getMessage(), e);
        } catch (IOException e) {
            if (SecretPaths.mayBeKey(file.toString())) {
                throw new CommandFailure(ExitCode.USAGE, SecretPaths.namesNoFile("--key-file"));
            }
            throw new CommandFailure(
                    ExitCode.USAGE, "--key-file " + file + " cannot be read: " + FileTrouble.reasonOf(e), e);
        }
    }
}
