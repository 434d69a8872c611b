package io.balsa.discovery.balance;

import io.balsa.statemachine.session.ServiceInstance;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The address that the message of a failed connection names. The JDK's exceptions have no field for it. No name is resolved.
 *
 * @param hosts its host name, its IP address, or both
 * @param port empty if the message has none
 */
record FailedAddress(List<String> hosts, String port) {
    private static final String HOST = "([\\w.-]++|\\[[\\w:.%-]++])";

    /** As Spring, Feign and Apache HttpClient 5 write it. */
    private static final Pattern URL = Pattern.compile("\\b(https?)://(?:[^\\s/@]*+@)?" + HOST + "(?::(\\d++))?");

    /** {@code name/ip:port} of Netty and OkHttp, or {@code Connect to host:port} of Apache HttpClient 4. */
    private static final Pattern SOCKET =
            Pattern.compile("(?<!\\S)(?:Connect to |([\\w.:-]++)?/)(?:" + HOST + "|<unresolved>):(\\d++)");

    /** As the JDK writes it on Unix and on Windows, and as Netty does. */
    private static final Pattern UNKNOWN_HOST = Pattern.compile("(?:^|['(])" + HOST + "(?:$|[:')])");

    /** A registered {@code host:port}, with any scheme or none. */
    private static final Pattern ENDPOINT = Pattern.compile("(?:\\w++://)?" + HOST + ":(\\d++)(?:/.*)?");

    /** The address in the message of this exception, without its causes. */
    static Optional<FailedAddress> in(Throwable failure) {
        String message = Objects.requireNonNullElse(failure.getMessage(), "");
        Optional<FailedAddress> url = urlIn(message);
        if (url.isPresent()) {
            return url;
        }
        Matcher socket = SOCKET.matcher(message);
        if (socket.find()) {
            return of(socket.group(3), socket.group(1), socket.group(2));
        }
        Matcher host = UNKNOWN_HOST.matcher(message);
        return failure instanceof UnknownHostException && host.find() ? of("", host.group(1)) : Optional.empty();
    }

    private static Optional<FailedAddress> urlIn(String text) {
        Matcher url = URL.matcher(text);
        return url.find()
                ? of(
                        Objects.requireNonNullElse(url.group(3), url.group(1).equals("https") ? "443" : "80"),
                        url.group(2))
                : Optional.empty();
    }

    private static Optional<FailedAddress> of(String port, String... hosts) {
        return Optional.of(
                new FailedAddress(Stream.of(hosts).filter(Objects::nonNull).toList(), port));
    }

    /** Whether an instance has registered this host and port, perhaps as metadata such as {@code management.port} or a URL. */
    boolean belongsTo(ServiceInstance instance) {
        List<String> registered = Stream.concat(
                        Stream.of(instance.address(), Integer.toString(instance.port())),
                        instance.metadata().values().stream())
                .toList();
        return ((port.isEmpty() || instance.port() == 0 || registered.contains(port)) && hasHostIn(registered))
                || registered.stream().anyMatch(this::isEndpoint);
    }

    private boolean isEndpoint(String registered) {
        Matcher endpoint = ENDPOINT.matcher(registered);
        return (endpoint.matches() ? of(endpoint.group(2), endpoint.group(1)) : urlIn(registered))
                .filter(address -> (port.isEmpty() || port.equals(address.port)) && hasHostIn(address.hosts))
                .isPresent();
    }

    private boolean hasHostIn(List<String> candidates) {
        List<String> own = hosts.stream().map(FailedAddress::normalize).toList();
        return candidates.stream().map(FailedAddress::normalize).anyMatch(own::contains);
    }

    private static String normalize(String host) {
        String plain = host.toLowerCase(Locale.ROOT).replaceAll("^\\[|%.*|[\\].]$", "");
        if (!plain.contains(":") || !plain.matches("[0-9a-f:.]+")) {
            return plain.equals("127.0.0.1") ? "localhost" : plain;
        }
        try {
            // In brackets it is only parsed.
            InetAddress literal = InetAddress.getByName("[" + plain + "]");
            return literal.isLoopbackAddress() ? "localhost" : literal.getHostAddress();
        } catch (UnknownHostException malformed) {
            return plain;
        }
    }

    @Override
    public String toString() {
        return String.join("/", hosts) + (port.isEmpty() ? "" : ":" + port);
    }
}
