package io.balsa.testrules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs test classes under an application's security providers. They get a JVM of their own, since the JDK and Balsa
 * keep objects of a provider after it is removed. The calling module needs the providers and JUnit's launcher.
 */
public enum ProviderJvm {
    /** Conscrypt precedes the JDK's providers. */
    CONSCRYPT,
    /** Bouncy Castle's FIPS providers precede the JDK's. */
    BOUNCY_CASTLE_FIPS,
    /** They replace the JDK's, except for the one that seeds them, and reject what FIPS does not approve. */
    BOUNCY_CASTLE_APPROVED_ONLY;

    private static final String PROPERTY = "balsa.test.providers";
    private static final int UNAVAILABLE = 77;

    /** Whether the running test is in this kind of JVM. */
    public boolean isCurrent() {
        return name().equals(System.getProperty(PROPERTY));
    }

    /** Fails with the output of the JVM unless the tests pass. Skips the caller if a native library is missing. */
    public void run(Path directory, String... classNames) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-Dbalsa.log.direct=true",
                "-D" + PROPERTY + "=" + name(),
                "-D" + TestSeeds.PROPERTY + "=" + TestSeeds.seed(),
                "-Djunit.jupiter.extensions.autodetection.enabled=true",
                "-cp",
                System.getProperty("java.class.path"),
                ProviderJvm.class.getName()));
        command.addAll(List.of(classNames));
        Path file = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(file.toFile())
                .start();
        try {
            boolean hasExited = process.waitFor(TestTimeouts.TEST_SECONDS, TimeUnit.SECONDS);
            String output = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            assertTrue(hasExited, output);
            assumeTrue(process.exitValue() != UNAVAILABLE, "Conscrypt has no native library for this platform");
            assertEquals(0, process.exitValue(), output);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** Installs the providers, and runs the named test classes. */
    public static void main(String[] classNames) throws Exception {
        valueOf(System.getProperty(PROPERTY)).install();
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(Stream.of(classNames)
                                        .map(DiscoverySelectors::selectClass)
                                        .toList())
                                .build(),
                        results);
        boolean hasPassed = results.getSummary().getTotalFailureCount() == 0
                && results.getSummary().getTestsSucceededCount() > 0;
        System.exit(hasPassed ? 0 : 1);
    }

    private void install() throws Exception {
        Provider tls = this == CONSCRYPT ? installConscrypt() : installBouncyCastle();
        assertEquals(tls, SSLContext.getInstance("TLS").getProvider());
    }

    private static Provider installConscrypt() throws ReflectiveOperationException {
        Class<?> conscrypt = Class.forName("org.conscrypt.Conscrypt");
        if (!(Boolean) conscrypt.getMethod("isAvailable").invoke(null)) {
            System.exit(UNAVAILABLE);
        }
        Provider provider = (Provider) conscrypt.getMethod("newProvider").invoke(null);
        Security.insertProviderAt(provider, 1);
        return provider;
    }

    private Provider installBouncyCastle() throws ReflectiveOperationException {
        if (this == BOUNCY_CASTLE_APPROVED_ONLY) {
            System.setProperty("org.bouncycastle.fips.approved_only", "true");
            Stream.of(Security.getProviders())
                    .map(Provider::getName)
                    .filter(name -> !name.equals("SUN"))
                    .forEach(Security::removeProvider);
        }
        // Its documentation asks for this, since it has no SunX509.
        Security.setProperty("ssl.KeyManagerFactory.algorithm", "PKIX");
        Security.insertProviderAt(create("jcajce.provider.BouncyCastleFipsProvider", "C:HYBRID;ENABLE{ALL};"), 1);
        Provider tls = create("jsse.provider.BouncyCastleJsseProvider", "fips:BCFIPS");
        Security.insertProviderAt(tls, 2);
        return tls;
    }

    private static Provider create(String name, String configuration) throws ReflectiveOperationException {
        return Class.forName("org.bouncycastle." + name)
                .asSubclass(Provider.class)
                .getConstructor(String.class)
                .newInstance(configuration);
    }
}
