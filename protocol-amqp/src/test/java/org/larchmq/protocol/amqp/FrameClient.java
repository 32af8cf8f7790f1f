package org.larchmq.protocol.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.protocol.amqp.RawClient.encode;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.BeforeEach;

/** Gives each test a client that speaks frame by frame, and a Java client. */
abstract class FrameClient extends AmqpBroker {
    RawClient client;
    JMSContext jms;

    @BeforeEach
    void connect() throws IOException {
        client = closeLater(new RawClient(port())).open();
        jms = larch("");
    }

    void enqueue(String... texts) {
        for (String text : texts) jms.createProducer().send(jms.createQueue(name), text);
    }

    JMSConsumer consumer() {
        return jms.createConsumer(jms.createQueue(name));
    }

    long receive(String text, int deliveryCount) throws IOException {
        Transfer transfer = client.expect(Transfer.class);
        Decoder decoder = CodecFactory.getDecoder();
        Header header = (Header)
                decoder.readObject(ProtonByteArrayBufferAllocator.wrapped(client.payload), decoder.newDecoderState());
        assertThat(new String(client.payload, UTF_8)).endsWith(text);
        assertThat(header.getDeliveryCount()).isEqualTo(deliveryCount);
        return transfer.getDeliveryId();
    }

    DeliveryState result() throws IOException {
        return client.expect(Disposition.class).getState();
    }

    /** Returns the condition of the next detach. */
    String linkError() throws IOException {
        return client.expect(Detach.class).getError().getCondition().toString();
    }

    /** Closes the connection, and returns what the queue then holds. */
    List<String> leftAfterClose() throws IOException {
        client.send(new Close());
        client.expect(Close.class);
        List<String> left = new ArrayList<>();
        try (JMSConsumer consumer = consumer()) {
            for (String text; (text = consumer.receiveBodyNoWait(String.class)) != null; ) left.add(text);
        }
        return left;
    }

    static byte[] text(String body) {
        return encode(new AmqpValue<>(body));
    }
}
