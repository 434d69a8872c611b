package io.balsa.spring.internal.config;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.internal.startup.StartFailure;
import io.balsa.statemachine.session.KeyValue;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.bootstrap.encrypt.KeyProperties;
import org.springframework.cloud.bootstrap.encrypt.RsaProperties;
import org.springframework.cloud.bootstrap.encrypt.TextEncryptorUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;

/**
 * Decrypts imported values that begin with <code>{cipher}</code>, with the keys and algorithms of Spring Cloud. Its own post-processor has run
 * before the imports are read, and does not see later changes. Thread-safe.
 */
final class Ciphers {
    private static final Log LOG = Log.of(ImportedProperties.class);
    private static final String PREFIX = "{cipher}";
    private static final boolean HAS_SPRING_CLOUD =
            isPresent("org.springframework.cloud.bootstrap.encrypt.TextEncryptorUtils")
                    && isPresent("org.springframework.security.crypto.encrypt.TextEncryptor");

    private final ConfigurableEnvironment environment;
    /** By the name of their property source. Changed only during the start. */
    private final Map<String, Decrypting> layouts = new HashMap<>();

    Ciphers(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, Ciphers.class.getClassLoader());
    }

    /** Wraps the layout of a property source. A value that can't be decrypted keeps its last good one. */
    KeyLayout decrypting(String source, KeyLayout layout) {
        if (!environment.getProperty("spring.cloud.decrypt-environment-post-processor.enabled", Boolean.class, true)) {
            return layout;
        }
        Decrypting decrypting = new Decrypting(layout);
        layouts.put(source, decrypting);
        return decrypting;
    }

    /**
     * Called when all imports are in the environment.
     *
     * @throws StartFailure if a value can't be decrypted, unless another source overrides it
     */
    void completeStart() {
        layouts.forEach((source, layout) -> layout.firstFailureIn(source).ifPresent(name -> {
            throw new StartFailure(
                    "The property '" + name + "' in " + source + " can't be decrypted.",
                    (HAS_SPRING_CLOUD ? "" : "Add the dependency spring-cloud-context. ")
                            + "Set encrypt.key or encrypt.key-store.* to the key that encrypted it,"
                            + " or encrypt the value again.");
        }));
        OverDecrypted.addTo(environment.getPropertySources());
    }

    /** @param plain null if the decryption failed */
    private record Decrypted(String cipher, String plain) {}

    private final class Decrypting implements KeyLayout {
        private final KeyLayout layout;
        // Guarded by this. Deriving a key is slow, so each value is decrypted once.
        private Map<String, Decrypted> known = Map.of();
        private Map<String, Object> last = Map.of();

        Decrypting(KeyLayout layout) {
            this.layout = layout;
        }

        /** A placeholder can bring the secret of any import into another property. */
        @Override
        public boolean mayRevealSecret(String property, String message) {
            return secrets().containsKey(property)
                    || layouts.values().stream()
                            .flatMap(other -> other.secrets().values().stream())
                            .map(Decrypted::plain)
                            .anyMatch(plain -> plain != null && !plain.isEmpty() && message.contains(plain));
        }

        private synchronized Map<String, Decrypted> secrets() {
            return known;
        }

        @Override
        public synchronized Map<String, Object> propertiesOf(Map<String, KeyValue> values) {
            Map<String, Object> properties = layout.propertiesOf(values);
            Map<String, Decrypted> seen = new HashMap<>();
            Map<String, Object> result = new LinkedHashMap<>(properties);
            properties.forEach((name, value) -> {
                if (value instanceof String text && text.startsWith(PREFIX)) {
                    Decrypted before = known.get(name);
                    Decrypted now = before != null && before.cipher().equals(text) ? before : decrypt(name, text);
                    seen.put(name, now);
                    result.compute(name, (same, cipher) -> now.plain() == null ? last.get(name) : now.plain());
                }
            });
            known = seen;
            last = result;
            return result;
        }

        private Decrypted decrypt(String name, String text) {
            try {
                if (!HAS_SPRING_CLOUD) {
                    throw new IllegalStateException("the application lacks spring-cloud-context");
                }
                return new Decrypted(text, SpringCloud.decrypt(environment, text.substring(PREFIX.length())));
            } catch (RuntimeException e) {
                LOG.warn("property '{}' can't be decrypted: {}", name, e.toString());
                boolean isStrict = Binder.get(environment)
                        .bind("encrypt.fail-on-error", Boolean.class)
                        .orElse(true);
                return new Decrypted(text, isStrict ? null : "");
            }
        }

        synchronized Optional<String> firstFailureIn(String source) {
            return known.keySet().stream()
                    .filter(name -> known.get(name).plain() == null)
                    .filter(name -> !OverDecrypted.isOverridden(environment.getPropertySources(), source, name))
                    .findFirst();
        }
    }

    /** Loaded only if the application has Spring Cloud. */
    private static final class SpringCloud {
        static String decrypt(ConfigurableEnvironment environment, String cipher) {
            Binder binder = Binder.get(environment);
            KeyProperties keys = binder.bindOrCreate(KeyProperties.PREFIX, KeyProperties.class);
            RsaProperties rsa = binder.bindOrCreate(RsaProperties.PREFIX, RsaProperties.class);
            if (!TextEncryptorUtils.keysConfigured(keys)) {
                throw new IllegalStateException("neither encrypt.key nor encrypt.key-store.* is set");
            }
            return TextEncryptorUtils.createTextEncryptor(keys, rsa).decrypt(cipher);
        }
    }
}
