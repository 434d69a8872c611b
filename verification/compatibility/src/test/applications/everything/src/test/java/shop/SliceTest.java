package shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;

@WebMvcTest(Greeting.class)
class SliceTest {
    @Test
    void theDataDirectoryIsLeftAlone(@Autowired Greeting greeting) {
        assertThat(greeting.greet()).isEqualTo("hello");
        assertThat(Path.of("data")).doesNotExist();
    }
}
