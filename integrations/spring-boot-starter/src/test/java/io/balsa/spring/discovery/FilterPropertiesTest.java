package io.balsa.spring.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

@ExtendWith(OutputCaptureExtension.class)
class FilterPropertiesTest {
    private final StandardEnvironment environment = new StandardEnvironment();

    private void setYaml(String filters) throws IOException {
        new YamlPropertySourceLoader()
                .load("yaml", new ByteArrayResource(("balsa.discovery.filters: {" + filters + "}").getBytes(UTF_8)))
                .forEach(environment.getPropertySources()::addLast);
    }

    private void setVariable(String suffix, String value) {
        environment
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                        Map.of("BALSA_DISCOVERY_FILTERS_" + suffix, value)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            ORDERS_VERSION        | orders        | instance of version '1.10'
            ORDERSERVICE_VERSION  | order-service | instance of version '1.10'
            ORDER_SERVICE_VERSION | order-service | instance of version '1.10'
            ORDER_SERVICE_VERSION | order_service | instance of version '1.10'
            ORDER_SERVICE_VERSION | order.service | instance of version '1.10'
            ORDERSERVICE_VERSION  | OrderService  | instance of version '1.10'
            ORDERS_2_VERSION      | orders-2      | instance of version '1.10'
            ORDER_SERVICE_TAGS    | order-service | instance with the tags [1.10]
            ORDERSERVICE_TAGS_0   | order-service | instance with the tags [1.10]
            ORDER_SERVICE_VERSION | order         | instance
            ORDER_VERSION         | order-service | instance
            ORDERS_VERSION        | orders/é      | instance
            """)
    void aVariableFindsItsService(String variable, String service, String filter) {
        setVariable(variable, "1.10");
        assertThat(FilterProperties.read(environment).apply(service)).hasToString(filter);
    }

    @ParameterizedTest
    @CsvSource({"ORDERSERVICE_VERSION", "ORDER_SERVICE_VERSION"})
    void aVariableOverridesOneKeyOfAFile(String variable) throws IOException {
        setYaml("order-service: {version: '1', tags: eu}");
        setVariable(variable, "2");
        assertThat(FilterProperties.read(environment).apply("order-service"))
                .hasToString("instance of version '2' with the tags [eu]");
    }

    @Test
    void aFileNamesItsServiceExactly() throws IOException {
        setYaml("orderservice: {version: '1'}");
        setVariable("BILLING_VERSION", "2");
        assertThat(FilterProperties.read(environment).apply("order-service")).hasToString("instance");
    }

    @Test
    void onlyNumbersGetAWarning(CapturedOutput log) throws IOException {
        setYaml("a: {version: 1.10}, b: {tags: [eu, 010]}, c: {tags: 2.0}, quoted: {version: '1.10', tags: 1.10.0}");
        FilterProperties.warnOfNumbers(environment);
        assertThat(log)
                .containsOnlyOnce("filters.a.version is a number, and selects '1.1'")
                .containsOnlyOnce("filters.b.tags[1] is a number, and selects '8'")
                .containsOnlyOnce("filters.c.tags is a number")
                .doesNotContain("filters.quoted");
    }

    @Test
    void withoutSpringCloudAnInvalidFilterOnlyGetsAWarning(CapturedOutput log) throws IOException {
        setYaml("orders: {tag: eu, version: '2'}, billing: canary");
        FilterProperties.warnOfNumbers(environment);
        assertThat(FilterProperties.readLeniently(environment).apply("orders")).hasToString("instance of version '2'");
        assertThat(log).contains("can only have 'tags' and 'version'");
    }
}
