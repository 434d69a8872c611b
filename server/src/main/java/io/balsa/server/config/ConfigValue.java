package io.balsa.server.config;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Redacted;
import io.balsa.raft.internal.base.logging.SecretPaths;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.base.TextFiles;
import io.balsa.server.base.UserPath;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One value of a configuration file, with its position.
 *
 * @param path for example {@code nodes[0].port}
 * @param written the value as it is in the file, which may refer to environment variables
 * @param text the value that the key gets
 */
record ConfigValue(Path file, int line, String path, String written, String text) {
    private static final String FILE_PREFIX = "file:";
    private static final int MAX_SECRET_BYTES = 64 << 10;
    /** Shorter texts hide nothing, and may be part of other words of a message. */
    private static final int SHORTEST_HIDDEN = 4;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9._-]{1,253}");
    private static final Pattern IPV6_ADDRESS = Pattern.compile("[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9]+)?");
    private static final Pattern HOST_AND_PORT = Pattern.compile("[^:]+:\\d+");
    private static final Pattern DIGITS = Pattern.compile("\\d{1,5}");
    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}|1000000000");
    private static final Pattern SHARE = Pattern.compile("(\\d+(\\.\\d*)?|\\.\\d+)([eE][-+]?\\d+)?");
    private static final Pattern SIZE = Pattern.compile("(\\d{1,9})(B|KiB|MiB|GiB)");
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB");
    private static final long MAX_SIZE = 1L << 40;
    private static final int MAX_PORT = 65_535;
    // The longest duration that a node accepts.
    private static final Duration MAX_DURATION = Duration.ofMinutes(10);

    /** A value that is used as it is written. */
    ConfigValue(Path file, int line, String path, String text) {
        this(file, line, path, text, text);
    }

    /** An error. It shows a reference as it is written, since the variable may hold a secret that is meant for another key. */
    ConfigException wrong(String problem) {
        String shown = text.length() < SHORTEST_HIDDEN
                ? problem.replace("'" + text + "'", "'" + written + "'")
                : problem.replace(text, written);
        return ConfigException.at(file, line, path + ": " + shown);
    }

    /**
     * A secret: the text itself, or with {@code file:/path} the content of that file without blank lines and the last line end. No message has it, and
     * {@link #wrong} must not get it. Messages show the path as it is written, since a variable may hold the secret itself in its place.
     */
    String secret() {
        if (!text.startsWith(FILE_PREFIX)) {
            return text;
        }
        String name = written.startsWith(FILE_PREFIX) ? written.substring(FILE_PREFIX.length()) : written;
        Path secretFile;
        try {
            secretFile = UserPath.of(text.substring(FILE_PREFIX.length()));
        } catch (InvalidPathException e) {
            throw wrong("'" + SecretPaths.shown(name) + "' is not a path: " + e.getReason());
        } catch (IllegalArgumentException e) {
            throw wrong("'" + name + "' is not a whole path; write it from its beginning at /");
        }
        if (written.equals(text) && SecretPaths.mayBeKey(secretFile.toString())) {
            throw wrong(SecretPaths.namesNoFile("what follows '" + FILE_PREFIX + "'"));
        }
        try (InputStream content = Files.newInputStream(secretFile)) {
            byte[] read = content.readNBytes(MAX_SECRET_BYTES + 1);
            if (read.length > MAX_SECRET_BYTES) {
                throw wrong(name + " has more than " + MAX_SECRET_BYTES + " bytes; is this the right file?");
            }
            return String.join("\n", TextFiles.filledLines(TextFiles.decode(name, read)));
        } catch (IllegalArgumentException e) {
            throw wrong(name + " " + TextFiles.NOT_UTF_8);
        } catch (NoSuchFileException e) {
            throw wrong("there is no file " + name);
        } catch (IOException e) {
            throw wrong(name + " cannot be read: " + (Files.isDirectory(secretFile) ? "it is a directory" : reason(e)));
        }
    }

    /** Why a file can't be read, without its path. */
    private static String reason(IOException failure) {
        String kind = failure.getClass().getSimpleName();
        return failure instanceof FileSystemException ofFile && ofFile.getReason() != null
                ? kind + ": " + ofFile.getReason()
                : kind;
    }

    String name() {
        if (!NAME.matcher(text).matches()) {
            throw wrong("'" + text + "' is not a name of 1 to 64 letters, digits, '.', '_' or '-'");
        }
        return text;
    }

    NodeId nodeId() {
        return NodeId.of(name());
    }

    Path directory() {
        if (text.contains("-----BEGIN ")) {
            throw wrong("expected the path of a file, found its content");
        }
        try {
            if (!text.isEmpty()) {
                return UserPath.of(text);
            }
        } catch (InvalidPathException e) {
            throw wrong("'" + SecretPaths.shown(text) + "' is not a path: " + e.getReason());
        } catch (IllegalArgumentException e) {
            throw wrong(e.getMessage());
        }
        throw wrong("'' is not a path");
    }

    String host() {
        if (HOST_AND_PORT.matcher(text).matches()) {
            throw wrong("'" + text + "' has a port in it; expected only a host name or IP address");
        }
        if (!HOST_NAME.matcher(text).matches() && !IPV6_ADDRESS.matcher(text).matches()) {
            throw wrong("'" + text + "' is not a host name or IP address");
        }
        return text;
    }

    /** A host, or a wildcard as certificates have it. */
    String hostOrWildcard() {
        return text.startsWith("*.") && HOST_NAME.matcher(text.substring(2)).matches() ? text : host();
    }

    HostAndPort listenAddress() {
        try {
            return HostAndPort.parse(text);
        } catch (IllegalArgumentException e) {
            throw wrong("'" + text + "' is not an address like 127.0.0.1:7301: " + e.getMessage());
        }
    }

    int port(int min) {
        if (!DIGITS.matcher(text).matches() || Integer.parseInt(text) < min || Integer.parseInt(text) > MAX_PORT) {
            throw wrong("'" + text + "' is not a port from " + min + " to " + MAX_PORT);
        }
        return Integer.parseInt(text);
    }

    boolean flag() {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw wrong("'" + text + "' is neither true nor false");
        };
    }

    LogStorageKind logStorage() {
        return switch (text) {
            case "segment" -> LogStorageKind.SEGMENT;
            case "segment-cached" -> LogStorageKind.SEGMENT_CACHED;
            case "segment-padded" -> LogStorageKind.SEGMENT_PADDED;
            case "chronicle" -> LogStorageKind.CHRONICLE;
            default ->
                throw wrong("'" + text + "' is not one of segment, segment-cached, segment-padded and chronicle");
        };
    }

    /** One of some words. */
    String oneOf(String... words) {
        if (!List.of(words).contains(text)) {
            throw wrong("'" + text + "' is not one of " + String.join(", ", words));
        }
        return text;
    }

    /** A whole number in a range. */
    int number(int min, int max) {
        if (!NUMBER.matcher(text).matches() || Integer.parseInt(text) < min || Integer.parseInt(text) > max) {
            throw wrong("'" + text + "' is not a whole number from " + min + " to " + max);
        }
        return Integer.parseInt(text);
    }

    /** A number from 0 to 1. */
    double share() {
        if (!SHARE.matcher(text).matches() || Double.parseDouble(text) > 1) {
            throw wrong("'" + text + "' is not a number from 0 to 1, such as 0.01");
        }
        return Double.parseDouble(text);
    }

    URI url() {
        try {
            URI url = new URI(text);
            if (url.getHost() != null && ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))) {
                return url;
            }
        } catch (URISyntaxException e) {
            throw wrong("'" + Redacted.address(written) + "' is not a URL: " + e.getReason());
        }
        throw wrong("'" + Redacted.address(written) + "' is not a URL like http://collector:4318");
    }

    /** A number of bytes. */
    long size(long min) {
        Matcher matcher = SIZE.matcher(text);
        if (matcher.matches()) {
            long unit = 1L << (10 * UNITS.indexOf(matcher.group(2)));
            long bytes = Long.parseLong(matcher.group(1)) * unit;
            if (bytes >= min && bytes <= MAX_SIZE) {
                return bytes;
            }
        }
        throw wrong("'" + text + "' is not a size from " + min + "B to 1024GiB, such as 64MiB");
    }

    Duration duration() {
        Duration duration;
        try {
            duration = Durations.parse(text);
        } catch (IllegalArgumentException e) {
            throw wrong(e.getMessage());
        }
        if (duration.isZero() || duration.compareTo(MAX_DURATION) > 0) {
            throw wrong("'" + text + "' is out of range; expected 1ms to " + Durations.text(MAX_DURATION));
        }
        return duration;
    }
}
