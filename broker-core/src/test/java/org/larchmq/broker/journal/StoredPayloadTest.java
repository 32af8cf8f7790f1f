package org.larchmq.broker.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.message.ByteWriter;

class StoredPayloadTest {
    private static final byte[] MESSAGE = {1, 2, 3};

    /** Deliveries read single fields where they are; a copy reads all. Both must find the same. */
    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {"-, false", "-, true", "'', false", "client, true", "größe, false", "\u0000conn 7, true"})
    void eachFieldIsFoundByItselfWhereAWholePayloadHasIt(String publisher, boolean isVolatile) {
        ByteWriter out = new ByteWriter(64).putLong(0); // what stands before it
        StoredPayload.encode(out, 77, isVolatile, publisher, null, 1L << 40, -2);
        ByteBuffer log = ByteBuffer.wrap(out.putBytes(MESSAGE).toByteArray());
        StoredPayload whole = StoredPayload.of(log.duplicate().position(8));
        assertThat(whole.destinationId()).isEqualTo(77).isEqualTo(StoredPayload.destinationId(log, 8));
        assertThat(whole.isVolatile()).isEqualTo(isVolatile).isEqualTo(StoredPayload.isVolatile(log, 8));
        assertThat(whole.publisher()).isEqualTo(publisher).isEqualTo(StoredPayload.publisher(log, 8));
        assertThat(whole.message().at()).isEqualTo(StoredPayload.messageAt(log, 8));
        assertThat(whole.message().size()).isEqualTo(MESSAGE.length);
        assertThat(whole.transactionId()).isEqualTo(1L << 40);
        assertThat(whole.place()).isEqualTo(-2);
    }
}
