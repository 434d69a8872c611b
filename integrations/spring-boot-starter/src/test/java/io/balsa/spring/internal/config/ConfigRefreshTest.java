package io.balsa.spring.internal.config;

import static io.balsa.statemachine.transaction.Transactions.delete;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.spring.ConfigurationChangedEvent;
import io.balsa.spring.OneNode;
import io.balsa.spring.cloud.BalsaRefreshAutoConfiguration;
import io.balsa.spring.internal.startup.StartFailure;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.transaction.Action;
import jakarta.annotation.PostConstruct;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** How changes of imported properties reach beans. */
class ConfigRefreshTest {
    private static CoordinationNode server;
    private static StateClient client;
    private static KeyValues values;

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private ConfigurableApplicationContext context;

    @ImportAutoConfiguration({
        BalsaRefreshAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class
    })
    @EnableConfigurationProperties({Database.class, Mail.class})
    static class Application {
        private final BlockingQueue<Set<String>> changes = new LinkedBlockingQueue<>();

        @Bean
        @RefreshScope
        Greeter greeter(@Value("${greeting:hello}") String greeting, @Value("${times:1}") int times) {
            return new Greeter(greeting.repeat(times));
        }

        @Bean
        Greeter fixed(@Value("${motto:none}") String motto) {
            return new Greeter(motto);
        }

        @Bean
        @ConfigurationProperties("cache")
        Cache cache() {
            Cache cache = new Cache("orders");
            cache.setSize(100);
            return cache;
        }

        @EventListener
        void onChange(ConfigurationChangedEvent event) {
            changes.add(event.properties());
        }
    }

    static class Greeter {
        private final String greeting;

        Greeter(String greeting) {
            this.greeting = greeting;
        }

        public String greet() {
            return greeting;
        }
    }

    @ConfigurationProperties("mail")
    record Mail(String host) {}

    /** Has no constructor without parameters. */
    public static class Cache {
        private final String name;
        private int size;

        Cache(String name) {
            this.name = name;
        }

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }

        @PostConstruct
        void allocate() {
            if (size < 0) {
                throw new IllegalStateException(name + " has a negative size");
            }
        }
    }

    public static class Range {
        private int min = 1;
        private int max = 2;

        public int getMin() {
            return min;
        }

        public void setMin(int min) {
            this.min = min;
        }

        public int getMax() {
            return max;
        }

        public void setMax(int max) {
            this.max = max;
        }
    }

    @ConfigurationProperties("db")
    public static class Database implements Validator {
        private final Range idle = new Range();
        private final Map<String, String> options = new LinkedHashMap<>();
        private int pool = 5;
        private String url;
        private List<String> hosts = new ArrayList<>();

        public Range getIdle() {
            return idle;
        }

        public Map<String, String> getOptions() {
            return options;
        }

        public int getPool() {
            return pool;
        }

        public void setPool(int pool) {
            this.pool = pool;
        }

        public String getUrl() {
            return url;
        }

        public void setUrl(String url) {
            this.url = url;
        }

        public List<String> getHosts() {
            return hosts;
        }

        public void setHosts(List<String> hosts) {
            this.hosts = hosts;
        }

        @Override
        public boolean supports(Class<?> type) {
            return type == Database.class;
        }

        @Override
        public void validate(Object target, Errors errors) {
            Range range = ((Database) target).idle;
            if (range.max != range.min + 1) {
                errors.reject("idle", "max must follow min");
            }
        }
    }

    @BeforeAll
    static void startServer() {
        server = OneNode.start();
        server.awaitReady(Duration.ofSeconds(30));
        client = server.withoutSession(SessionOptions.defaults());
        values = client.keyValues();
    }

    @AfterAll
    static void stopServer() {
        client.close();
        server.close();
    }

    @AfterEach
    void stop() {
        logger().detachAppender(log);
        if (context != null) {
            context.close();
        }
        values.deletePrefix("app");
    }

    private static Logger logger() {
        return (Logger) LoggerFactory.getLogger("io.balsa.spring");
    }

    private void start(String location, String... properties) {
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties("spring.main.banner-mode=off", "logging.level.root=warn", "balsa.mode=client")
                .properties("balsa.nodes=" + server.clientAddress(), "spring.config.import=balsa:" + location)
                .properties(properties)
                .run();
        log.start();
        logger().addAppender(log);
    }

    /** Sets {@code key=value} and deletes {@code key} below {@code app/}, in one transaction. */
    private static void write(String... changes) {
        client.transaction()
                .then(Stream.of(changes)
                        .map(change -> ("app/" + change).split("=", 2))
                        .map(change -> change.length == 1 ? delete(change[0]) : put(change[0], change[1]))
                        .toArray(Action[]::new))
                .commit();
    }

    private Set<String> nextChange() throws InterruptedException {
        return context.getBean(Application.class).changes.poll(30, TimeUnit.SECONDS);
    }

    private Database database() {
        return context.getBean(Database.class);
    }

    private String greeting() {
        return context.getBean("greeter", Greeter.class).greet();
    }

    private String property(String name) {
        return context.getEnvironment().getProperty(name);
    }

    private List<String> warnings() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void aRejectedSecretIsNotLogged() throws InterruptedException {
        start("app/", "encrypt.key=k");
        String cipher = "{cipher}" + new EncryptorFactory().create("k").encrypt("hunter2");

        write("db/pool=" + cipher, "password=" + cipher);
        assertThat(nextChange()).containsExactly("password");
        write("times=${password}", "greeting=hi");
        assertThat(nextChange()).containsExactly("greeting");
        assertThat(warnings()).hasSize(2).allSatisfy(warning -> assertThat(warning)
                .contains("NumberFormatException")
                .doesNotContain("hunter2"));
    }

    @Test
    void aBadValueKeepsTheLastGoodOneAndDelaysNothing() throws InterruptedException {
        write("db/pool=10", "times=2", "cache/size=1");
        start("app/");

        write("db/pool=many", "times=often", "cache/size=huge", "db/url=jdbc:a", "greeting=hi");
        assertThat(nextChange()).containsExactly("db.url", "greeting");
        write("greeting=ho");
        assertThat(nextChange()).containsExactly("greeting");
        assertThat(greeting()).isEqualTo("hoho");
        assertThat(database().getUrl()).isEqualTo("jdbc:a");
        assertThat(database().getPool()).isEqualTo(10);
        assertThat(property("db.pool")).isEqualTo("10");
        assertThat(warnings())
                .satisfiesExactly(
                        warning -> assertThat(warning).contains("'cache.size'", "bean 'cache'", "huge"),
                        warning -> assertThat(warning).contains("'db.pool'", "balsa:app/", "last good value", "many"),
                        warning -> assertThat(warning).contains("'times'", "bean 'greeter'", "often"));

        write("db/pool=20");
        assertThat(nextChange()).containsExactly("db.pool");
        assertThat(database().getPool()).isEqualTo(20);
    }

    @Test
    void valuesThatAreOnlyValidTogetherArriveTogether() throws InterruptedException {
        start("app/");
        write("db/idle/min=7", "db/idle/max=8", "db/pool=many");
        assertThat(nextChange()).containsExactly("db.idle.max", "db.idle.min");

        write("db/idle/min=3", "greeting=hi");
        assertThat(nextChange()).containsExactly("greeting");
        assertThat(database().getIdle().getMin()).isEqualTo(7);
        write("db/idle/max=4");
        assertThat(nextChange()).containsExactly("db.idle.max", "db.idle.min");
        assertThat(database().getIdle().getMin()).isEqualTo(3);
    }

    @Test
    void aBeanThatFailsToInitializeHoldsUpNoOther() throws InterruptedException {
        write("cache/size=1");
        start("app/");
        write("cache/size=-1", "db/pool=6");
        nextChange();
        write("db/pool=7", "greeting=hi");
        nextChange();
        assertThat(database().getPool()).isEqualTo(7);
        assertThat(greeting()).isEqualTo("hi");
        assertThat(warnings()).singleElement().asString().contains("failed to apply");
    }

    @Test
    void deletedKeysFallBackToTheirDefaults() throws InterruptedException {
        write(
                "db/pool=10",
                "db/url=jdbc:a",
                "db/hosts/0=a",
                "db/idle/min=7",
                "db/idle/max=8",
                "db/options/ssl=on",
                "db/options/zip=on",
                "cache/size=1",
                "greeting=hi");
        start("app/", "db.url=jdbc:default");
        assertThat(context.getBean(Cache.class).getSize()).isEqualTo(1);
        write(
                "db/pool",
                "db/url",
                "db/hosts/0",
                "db/idle/min",
                "db/idle/max",
                "db/options/ssl",
                "cache/size",
                "greeting");
        assertThat(nextChange()).hasSize(8);
        assertThat(database().getPool()).isEqualTo(5);
        assertThat(database().getUrl()).isEqualTo("jdbc:default");
        assertThat(database().getHosts()).isEmpty();
        assertThat(database().getIdle().getMin()).isEqualTo(1);
        assertThat(database().getOptions()).containsOnlyKeys("zip");
        assertThat(context.getBean(Cache.class).getSize()).isEqualTo(100);
        assertThat(greeting()).isEqualTo("hello");
        assertThat(warnings()).isEmpty();
    }

    @Test
    void beansThatCannotBeReboundAreNamed() throws InterruptedException {
        start("app/");
        write("mail/host=smtp", "motto=onward");
        nextChange();
        write("db/pool=6");
        nextChange();
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains(Mail.class.getName(), "fixed", "mail.host", "restarts");
    }

    @Test
    void refreshCanBeTurnedOff() throws InterruptedException {
        values.put("app/db/pool", "10");
        context = new SpringApplicationBuilder(WithoutRefreshScope.class)
                .web(WebApplicationType.NONE)
                .properties("spring.main.banner-mode=off", "logging.level.root=warn", "balsa.mode=client")
                .properties("balsa.nodes=" + server.clientAddress(), "spring.config.import=balsa:app/")
                .properties("spring.cloud.refresh.enabled=false")
                .run();
        write("db/pool=20");
        assertThat(nextChange()).containsExactly("db.pool");
        assertThat(property("db.pool")).isEqualTo("20");
        assertThat(database().getPool()).isEqualTo(10);
    }

    static class WithoutRefreshScope extends Application {
        @Bean
        @Override
        Greeter greeter(@Value("hello") String greeting, @Value("1") int times) {
            return new Greeter(greeting);
        }
    }

    @Test
    void aValueMayBeAWholeYamlFileWithProfiles() throws InterruptedException {
        String file =
                """
                db:
                  pool: %s
                  url: base
                  hosts: [a, b, c]
                greeting: %s
                ---
                spring.config.activate.on-profile: eu & !test
                db.hosts: [eu]
                ---
                spring.config.activate.on-profile: test
                db.pool: 1
                """;
        values.put("app.yaml", file.formatted("10", "grüezi"));
        values.put("app-prod.yaml", "db.url: prod");
        values.put("app-test.yaml", "db.url: test");
        start("app.yaml", "spring.profiles.active=prod,eu");
        assertThat(database().getPool()).isEqualTo(10);
        assertThat(database().getHosts()).containsExactly("eu");
        assertThat(database().getUrl()).isEqualTo("prod");
        assertThat(greeting()).isEqualTo("grüezi");

        values.put("app.yaml", "db: [unclosed");
        values.delete("app-prod.yaml");
        assertThat(nextChange()).containsExactly("db.url");
        assertThat(database().getUrl()).isEqualTo("base");
        assertThat(warnings()).singleElement().asString().contains("'app.yaml' is not a valid YAML file");

        values.put("app.yaml", file.formatted("many", "hi"));
        assertThat(nextChange()).containsExactly("greeting");
        assertThat(database().getPool()).isEqualTo(10);
    }

    @Test
    void aPropertiesFileIsUtf8AndItsKeyNeedsNoExtension() {
        values.put("app/data", "greeting=你好\n#---\nspring.config.activate.on-cloud-platform=kubernetes\ndb.pool=9");
        values.put("app/data-default", "times=2");
        start("app/data[.properties]", "spring.main.cloud-platform=none");
        assertThat(greeting()).isEqualTo("你好你好");
        assertThat(database().getPool()).isEqualTo(5);
    }

    @Test
    void aMalformedFileFailsTheStart() {
        values.put("app.yml", "a: &a [*a]");
        assertThatThrownBy(() -> start("app.yml"))
                .isInstanceOf(StartFailure.class)
                .hasMessageContaining("'app.yml' is not a valid YAML file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'sesame", "*sesame", "!sesame a", "@sesame", "sesame: b", "sesame\npassword: sesame"})
    void aMalformedFileIsNotQuoted(String password) {
        values.put("app.yml", "a: 1\npassword: " + password);
        Throwable failure = catchThrowable(() -> start("app.yml"));

        assertThat(failure).hasMessageContaining(password.contains("\n") ? "line 3" : "line 2");
        assertThat(Throwables.getStackTrace(failure)).doesNotContain("sesame");
    }

    @Test
    void aRejectedPasswordInPlainTextIsNotLogged() throws InterruptedException {
        start("app/");

        write("db/pool=redis://:hunter2@host", "password=sesame");
        assertThat(nextChange()).containsExactly("password");
        write("times=${password}", "greeting=hi");
        assertThat(nextChange()).containsExactly("greeting");
        assertThat(warnings()).hasSize(2).allSatisfy(warning -> assertThat(warning)
                .contains("NumberFormatException")
                .doesNotContain("hunter2", "sesame"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.profiles: test", "spring: {profiles: [test, dev]}"})
    void aDocumentWithLegacyProfilesIsRejected(String profiles) {
        values.put("app.yml", "db.pool: 1\n---\n" + profiles + "\ndb.pool: 2");
        assertThatThrownBy(() -> start("app.yml"))
                .hasMessageContaining("replace spring.profiles with spring.config.activate.on-profile");
    }
}
