package io.balsa.server.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.json.JsonWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chromium without a window, controlled by the WebDriver protocol. It begins with an empty profile, and can reach
 * only 127.0.0.1, also by the name {@link #OTHER_HOST}. Not thread-safe.
 */
public final class Browser implements AutoCloseable {
    /** The key in the WebDriver protocol. */
    public static final String TAB = "\uE004";

    public static final String ENTER = "\uE007";

    /** A name that the browser does not take for its own machine. */
    public static final String OTHER_HOST = "host-1.test";

    private static final List<String> ARGUMENTS = List.of(
            "--headless=new",
            "--no-first-run",
            "--no-default-browser-check",
            "--disable-background-networking",
            "--disable-sync",
            "--disable-component-update",
            "--disable-default-apps",
            "--disable-extensions",
            "--disable-breakpad",
            "--disable-domain-reliability",
            // The shared memory of a container is often too small.
            "--disable-dev-shm-usage",
            "--no-proxy-server",
            "--host-resolver-rules=MAP " + OTHER_HOST + " 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Process driver;
    private final String address;
    private String session = "";

    private Browser(Process driver, int port) {
        this.driver = driver;
        this.address = "http://127.0.0.1:" + port;
    }

    /**
     * Starts a browser. The test is skipped if there is none; in continuous integration it fails.
     *
     * @param directory gets the profile and all other files of the browser
     */
    public static Browser start(Path directory) {
        for (String program : List.of("chromium", "chromedriver")) {
            Host.require(Host.has(program), program + " is not installed; scripts/install-test-servers installs it");
        }
        int port = LocalPorts.free();
        ProcessBuilder builder = new ProcessBuilder("chromedriver", "--port=" + port)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("chromedriver.log").toFile());
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("TMPDIR", directory.toString());
        try {
            Browser browser = new Browser(builder.start(), port);
            try {
                browser.open();
                return browser;
            } catch (Throwable failure) {
                browser.close();
                throw failure;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void open() {
        await("chromedriver answers")
                .atMost(JarProcess.PATIENCE)
                .ignoreExceptions()
                .until(() -> {
                    assertThat(driver.isAlive()).isTrue();
                    return send("GET", "/status", Map.of()) != null;
                });
        List<String> arguments = new ArrayList<>(ARGUMENTS);
        if (Host.isRoot()) {
            // Chromium refuses to run as root with its sandbox.
            arguments.add("--no-sandbox");
        }
        Map<String, Object> options = Map.of(
                "binary",
                Host.run(List.of("sh", "-c", "command -v chromium")).output().strip(),
                "args",
                arguments);
        Map<String, Object> capabilities = Map.of(
                "goog:chromeOptions", options, "goog:loggingPrefs", Map.of("browser", "ALL", "performance", "ALL"));
        Object created = send(
                "POST",
                "/session",
                Map.of("capabilities", Map.of("alwaysMatch", capabilities, "firstMatch", List.of(Map.of()))));
        session = "/session/" + ((Map<?, ?>) created).get("sessionId");
    }

    /** Opens a page, and waits until it is loaded. */
    public void visit(String url) {
        send("POST", session + "/url", Map.of("url", url));
    }

    /** Loads the page again, and waits until it is loaded. */
    public void reload() {
        send("POST", session + "/refresh", Map.of());
    }

    /** Runs the body of a function in the page, and returns its result. */
    public Object run(String script) {
        return send("POST", session + "/execute/sync", Map.of("script", script, "args", List.of()));
    }

    /** The visible text of an element, by its CSS selector. */
    public String text(String selector) {
        return (String) run("return document.querySelector(" + JsonWriter.write(selector) + ").innerText");
    }

    /** Waits until the visible text of an element is as expected. */
    public void awaitText(String selector, Predicate<String> isIt) {
        try {
            await().atMost(JarProcess.PATIENCE).until(() -> isIt.test(text(selector)));
        } catch (RuntimeException failure) {
            throw new AssertionError(selector + " has another text:\n" + text(selector), failure);
        }
    }

    /** Waits until the visible text of an element has all these parts. */
    public void awaitAll(String selector, String... parts) {
        awaitText(selector, text -> Stream.of(parts).allMatch(text::contains));
    }

    /** Clicks a link of a navigation once it is visible, and waits until the page marks it as the current one. */
    public void navigate(String selector) {
        String link = "const link = document.querySelector(" + JsonWriter.write(selector) + "); ";
        await("the link " + selector).atMost(JarProcess.PATIENCE).until(() ->
                (Boolean) run(link + "if (link.offsetParent) link.click(); return Boolean(link.offsetParent)"));
        await("the target of " + selector).atMost(JarProcess.PATIENCE).until(() -> "page"
                .equals(run(link + "return link.getAttribute('aria-current')")));
    }

    /** The text in an input. */
    public String value(String selector) {
        return (String) run("return document.querySelector(" + JsonWriter.write(selector) + ").value");
    }

    /** Waits until a button with this text is visible within an element, and clicks it. A mouse could miss it while the page grows. */
    public void click(String selector, String text) {
        String click = "const found = [...document.querySelectorAll(" + JsonWriter.write(selector + " button:enabled")
                + ")].find(button => button.offsetParent && button.textContent === " + JsonWriter.write(text)
                + "); found?.click(); return Boolean(found)";
        await("the button " + text).atMost(JarProcess.PATIENCE).until(() -> (Boolean) run(click));
    }

    /** Clicks twice with the mouse, at the place that an element has now, and runs an action in between. */
    public void doubleClick(String selector, Runnable between) {
        List<?> place = (List<?>) run("const target = document.querySelector(" + JsonWriter.write(selector)
                + "); target.scrollIntoView({block: 'nearest'}); const box = target.getBoundingClientRect();"
                + " return [Math.round(box.x + box.width / 2), Math.round(box.y + box.height / 2)]");
        clickAt(place, 1);
        between.run();
        clickAt(place, 2);
    }

    private void clickAt(List<?> place, int count) {
        for (String type : List.of("mousePressed", "mouseReleased")) {
            command(
                    "Input.dispatchMouseEvent",
                    Map.of("type", type, "x", place.get(0), "y", place.get(1), "button", "left", "clickCount", count));
        }
    }

    /** Whether all of an element is within the window. */
    public boolean isInView(String selector) {
        return (Boolean) run("const box = document.querySelector(" + JsonWriter.write(selector)
                + ").getBoundingClientRect(); return box.height > 0 && box.top >= 0 && box.bottom <= innerHeight + 1");
    }

    /** Replaces the text of an input, as a paste does. */
    public void fill(String selector, String text) {
        run("const input = document.querySelector(" + JsonWriter.write(selector) + "); input.focus(); input.select()");
        command("Input.insertText", Map.of("text", text));
    }

    /** Presses keys, one after the other. */
    public void press(String keys) {
        List<Map<String, String>> strokes = new ArrayList<>();
        keys.codePoints().mapToObj(Character::toString).forEach(key -> {
            strokes.add(Map.of("type", "keyDown", "value", key));
            strokes.add(Map.of("type", "keyUp", "value", key));
        });
        send(
                "POST",
                session + "/actions",
                Map.of("actions", List.of(Map.of("type", "key", "id", "keyboard", "actions", strokes))));
    }

    /** Shows the page as on a screen of this size, in CSS pixels. */
    public void resize(int width, int height) {
        command(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Shows the page in dark colours, or in light ones. */
    public void setDark(boolean isDark) {
        command(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(Map.of("name", "prefers-color-scheme", "value", isDark ? "dark" : "light"))));
    }

    /** Sends a command of the Chrome DevTools protocol. */
    public Object command(String name, Map<String, Object> parameters) {
        return send("POST", session + "/goog/cdp/execute", Map.of("cmd", name, "params", parameters));
    }

    /** Writes a picture of the whole page, as PNG. */
    public void savePicture(Path file) {
        Map<?, ?> picture =
                (Map<?, ?>) command("Page.captureScreenshot", Map.of("format", "png", "captureBeyondViewport", true));
        try {
            Files.write(file, Base64.getDecoder().decode((String) picture.get("data")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The messages in the console of the browser since the last call. */
    public List<String> messages() {
        return log("browser");
    }

    /** The addresses of all requests since the last call, whatever they were for. */
    public List<String> requests() {
        return log("performance").stream()
                .map(event -> (Map<?, ?>) Cli.parseJson(event).get("message"))
                .filter(message -> message.get("method").equals("Network.requestWillBeSent"))
                .map(message -> (Map<?, ?>) ((Map<?, ?>) message.get("params")).get("request"))
                .map(request -> (String) request.get("url"))
                .toList();
    }

    private List<String> log(String type) {
        return ((List<?>) send("POST", session + "/se/log", Map.of("type", type)))
                .stream()
                        .map(entry -> (String) ((Map<?, ?>) entry).get("message"))
                        .toList();
    }

    private Object send(String method, String path, Map<String, ?> content) {
        HttpRequest.BodyPublisher body = method.equals("POST")
                ? HttpRequest.BodyPublishers.ofString(JsonWriter.write(content))
                : HttpRequest.BodyPublishers.noBody();
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .timeout(JarProcess.PATIENCE)
                .method(method, body)
                .build();
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return Cli.parseJson(response.body()).get("value");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Ends the browser and its driver. */
    @Override
    public void close() {
        List<ProcessHandle> processes = new ArrayList<>(driver.descendants().toList());
        processes.add(driver.toHandle());
        try {
            if (!session.isEmpty()) {
                send("DELETE", session, Map.of());
            }
        } finally {
            processes.forEach(ProcessHandle::destroyForcibly);
            // Otherwise they could still write while their directory is deleted.
            processes.forEach(process -> process.onExit().join());
        }
    }
}
