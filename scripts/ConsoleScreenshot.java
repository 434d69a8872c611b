import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.config.MonitoringConfig;
import io.balsa.server.http.Monitoring;
import io.balsa.server.http.api.HttpApi;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.awt.image.BufferedImage;
import java.awt.image.IndexColorModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.imageio.ImageIO;

/** Run by scripts/console-screenshot, with a working directory and the file to write. */
final class ConsoleScreenshot {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int COLORS = 256;
    private static final int MAX_BYTES = 80_000;

    public static void main(String[] arguments) throws Exception {
        Path work = Path.of(arguments[0]);
        Path picture = Path.of(arguments[1]).toAbsolutePath();
        MonitoringConfig config = MonitoringConfig.of(List.of(new HostAndPort("127.0.0.1", 0)), Duration.ofSeconds(1));
        // Without an election while the browser starts.
        try (LocalCluster cluster = LocalCluster.start(3, node -> node.clusterId("shop").electionTimeout(Duration.ofSeconds(3)));
                Monitoring port = Monitoring.open(config, work, HttpApi.API, Optional.empty())) {
            CoordinationNode leader = cluster.node(cluster.awaitLeader(TIMEOUT));
            port.show(leader);
            try (Session orders = open(leader, "orders-1");
                    Session payments = open(leader, "payments-1")) {
                fill(orders, payments);
                Files.createDirectories(picture.getParent());
                ImageIO.write(withPalette(capture(port.addresses().get(0), work)), "png", picture.toFile());
            }
        }
        System.out.println(picture + ": " + Files.size(picture) + " bytes");
        if (Files.size(picture) > MAX_BYTES) {
            throw new IllegalStateException("the picture has more than " + MAX_BYTES + " bytes; show less");
        }
    }

    private static Session open(CoordinationNode node, String name) {
        return node.openSession(SessionOptions.builder().clientName(name).ttl(TIMEOUT).build());
    }

    private static void fill(Session orders, Session payments) {
        orders.services().register(instance("orders", 1, "10.0.1.11", "2.4.0").withWeight(9));
        orders.services().register(instance("orders", 2, "10.0.1.12", "2.5.0"));
        // Nothing runs health checks here, so no connection is made to these addresses.
        long failing = payments.services().register(instance("payments", 1, "10.0.2.21", "1.9.3"));
        payments.services().reportCheckAsync("payments", "payments-1", failing, true, "Connection refused").join();
        orders.locks().acquire(LockRequest.exclusive("jobs/nightly-report", TIMEOUT));
        payments.locks().acquire(LockRequest.exclusive("orders/4711", TIMEOUT));
        payments.locks().acquireAsync(LockRequest.exclusive("jobs/nightly-report", TIMEOUT).waiting(TIMEOUT));
    }

    private static ServiceInstance instance(String service, int number, String address, String version) {
        return ServiceInstance.of(service, service + "-" + number, address, 8080).withVersion(version);
    }

    private static BufferedImage capture(HostAndPort console, Path work) throws IOException, InterruptedException {
        Path file = work.resolve("page.png");
        Path log = work.resolve("chromium.log");
        ProcessBuilder chromium = new ProcessBuilder(
                "chromium",
                "--headless=new",
                "--disable-background-networking",
                "--disable-dev-shm-usage",
                "--disable-lcd-text",
                "--no-proxy-server",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                "--hide-scrollbars",
                "--user-data-dir=" + work.resolve("profile"),
                "--window-size=1000,556",
                "--virtual-time-budget=5000",
                "--screenshot=" + file,
                "http://" + console + "/#lock=jobs/nightly-report");
        if (System.getProperty("user.name").equals("root")) {
            // Chromium does not run as root with its sandbox.
            chromium.command().add("--no-sandbox");
        }
        Process process = chromium.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) || !Files.exists(file)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            throw new IOException("Chromium made no picture:\n" + Files.readString(log));
        }
        return ImageIO.read(file.toFile());
    }

    /** The same picture in its most frequent colors, which takes half the bytes. */
    private static BufferedImage withPalette(BufferedImage image) {
        int width = image.getWidth();
        int height = image.getHeight();
        int[] pixels = image.getRGB(0, 0, width, height, null, 0, width);
        int[] colors = Arrays.stream(pixels)
                .boxed()
                .collect(Collectors.groupingBy(color -> color, Collectors.counting()))
                .entrySet()
                .stream()
                .sorted(Map.Entry.<Integer, Long>comparingByValue().reversed())
                .limit(COLORS)
                .mapToInt(Map.Entry::getKey)
                .toArray();
        BufferedImage indexed = new BufferedImage(
                width, height, BufferedImage.TYPE_BYTE_INDEXED, new IndexColorModel(8, colors.length, colors, 0, false, -1, 0));
        indexed.setRGB(0, 0, width, height, pixels, 0, width);
        return indexed;
    }
}
