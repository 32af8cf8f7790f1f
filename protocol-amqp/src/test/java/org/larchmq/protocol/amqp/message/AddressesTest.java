package org.larchmq.protocol.amqp.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.DestinationKind;
import org.larchmq.routing.TemporaryNames;

class AddressesTest {
    @ParameterizedTest
    @ValueSource(strings = {"main", "b", "eu-2"})
    void recognizesTemporaryDestinationsOfEveryShard(String shard) {
        String end = "0f".repeat(16) + "-" + TemporaryNames.suffix(shard, UUID.randomUUID());

        assertThat(Addresses.parse("temporary-queue-" + end).kind()).isEqualTo(DestinationKind.TEMPORARY_QUEUE);
        assertThat(Addresses.parse("temporary-topic-" + end).kind()).isEqualTo(DestinationKind.TEMPORARY_TOPIC);
    }

    @Test
    void aSimilarNameIsABareName() {
        assertThat(Addresses.parse("temporary-queue-orders").kind()).isNull();
    }
}
