package io.balsa.server.command.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.json.ServiceJson;
import io.balsa.server.terminal.TextWidth;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ServiceTableTest {
    private static RegisteredService service(String name, String id, String metadata) {
        return new RegisteredService(
                ServiceInstance.of(name, id, "10.0.0.1", 8080).withMetadata(Map.of("note", metadata)),
                7,
                12,
                false,
                "");
    }

    @Test
    void fitsATerminal() {
        List<RegisteredService> services = List.of(
                service("orders", "orders-1", "short"),
                service("a-service-with-quite-a-long-name", "an-instance-with-a-long-id-as-well", "x".repeat(200)));
        List<String> lines = ServiceTable.lines(services, 80);
        assertThat(lines).hasSize(3).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
        assertThat(lines.get(0)).contains("NAME", "ID", "ADDRESS", "VERSION", "STATUS", "METADATA");
        assertThat(lines.get(1)).contains("orders-1", "10.0.0.1:8080");
        assertThat(ServiceTable.lines(services).get(2)).as("for programs").contains("x".repeat(200));
    }

    @Test
    void countsTheColumnsOfWideCharacters() {
        List<String> lines = ServiceTable.lines(List.of(service("订单".repeat(20), "o1", "x")), 80);
        assertThat(lines).allSatisfy(line -> assertThat(TextWidth.of(line)).isLessThanOrEqualTo(80));
        assertThat(TextWidth.of("订单-1")).isEqualTo(6);
        assertThat(TextWidth.of("\ud83d\ude00\ud83d\ude80\ud83e\udef6")).isEqualTo(6);
    }

    @Test
    void keepsControlCharactersFromATerminal() {
        assertThat(ServiceTable.lines(List.of(service("orders", "o\033[2J\u009B", "a\nb")), 80))
                .noneMatch(line -> line.chars().anyMatch(Character::isISOControl));
    }

    @Test
    void aFailingCheckOverridesTheStatusOfTheInstance() {
        RegisteredService failing =
                new RegisteredService(ServiceInstance.of("orders", "o1", "10.0.0.1", 80), 7, 12, true, "");
        assertThat(ServiceTable.lines(List.of(failing)).get(1)).contains("unhealthy");
        assertThat(ServiceJson.of(failing)).containsEntry("status", "unhealthy");
    }
}
