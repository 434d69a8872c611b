package io.balsa.cap.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.cap.internal.proto.CapAnswer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ListPageTest {
    @Test
    void thePagesHaveEachEntryOnceAndInOrder() {
        Random random = new Random(1);
        List<CapAnswer.Entry> entries = new ArrayList<>();
        for (int i = 1_000; i < 1_300; i++) {
            byte[] value = new byte[random.nextInt(10) == 0 ? 256 << 10 : 10];
            entries.add(CapAnswer.Entry.newBuilder()
                    .setKey("k" + i)
                    .addValues(ByteString.copyFrom(value))
                    .build());
        }
        List<String> sorted = entries.stream().map(CapAnswer.Entry::getKey).toList();
        List<String> listed = new ArrayList<>();
        CapAnswer answer;
        do {
            Collections.shuffle(entries, random);
            ListPage page = new ListPage(listed.isEmpty() ? "" : listed.get(listed.size() - 1));
            entries.forEach(entry -> page.offer(entry.getKey(), () -> entry));
            answer = page.addTo(CapAnswer.newBuilder()).build();
            assertThat(answer.getSerializedSize()).isLessThanOrEqualTo(1 << 20);
            answer.getEntriesList().forEach(entry -> listed.add(entry.getKey()));
        } while (answer.getHasMore());
        assertThat(listed).isEqualTo(sorted);
    }
}
