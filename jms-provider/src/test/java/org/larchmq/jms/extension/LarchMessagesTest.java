package org.larchmq.jms.extension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageFormatRuntimeException;
import java.time.Instant;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.jms.internal.message.LarchTextMessage;

class LarchMessagesTest {
    private final Message message = new LarchTextMessage("order");

    @Test
    void typedCallsSetThePropertiesThatPlainCodeSets() throws JMSException {
        Message same = LarchMessages.keys(
                LarchMessages.tagged(LarchMessages.ordered(message, "customer-7"), "paid"), "order-1", "invoice-2");
        LarchMessages.deliverAt(message, Instant.ofEpochMilli(1_900_000_000_123L));
        assertThat(same).isSameAs(message);
        assertThat(message.getStringProperty("JMSXGroupID")).isEqualTo("customer-7");
        assertThat(message.getStringProperty("JMS_LARCH_TAG")).isEqualTo("paid");
        assertThat(message.getStringProperty("JMS_LARCH_KEYS")).isEqualTo("order-1 invoice-2");
        assertThat(message.getLongProperty("JMS_LARCH_DELIVER_AT")).isEqualTo(1_900_000_000_123L);
    }

    @Test
    void anInstantBeyondALongIsTheEndOfTimeAndOneBefore1970IsAtOnce() throws JMSException {
        LarchMessages.deliverAt(message, Instant.MAX);
        assertThat(message.getLongProperty("JMS_LARCH_DELIVER_AT")).isEqualTo(Long.MAX_VALUE);
        LarchMessages.deliverAt(message, Instant.MIN);
        assertThat(message.getLongProperty("JMS_LARCH_DELIVER_AT")).isZero();
    }

    @Test
    void millisecondsBeyondALongAreTheEndOfTimeOrAtOnce() throws JMSException {
        LarchTextMessage order = new LarchTextMessage("order");
        order.setStringProperty("JMS_LARCH_DELIVER_AT", "99999999999999999999");
        assertThat(order.deliverAtMillis()).isEqualTo(Long.MAX_VALUE);
        order.setStringProperty("JMS_LARCH_DELIVER_AT", "-99999999999999999999");
        assertThat(order.deliverAtMillis()).as("long past").isEqualTo(1);
    }

    @Test
    void textsMayHave256BytesAndNotOneMore() throws JMSException {
        for (String property : new String[] {"JMSXGroupID", "JMS_LARCH_TAG", "JMS_LARCH_KEYS"}) {
            message.setStringProperty(property, "ä".repeat(128));
            assertThatThrownBy(() -> message.setStringProperty(property, "ä".repeat(128) + "a"))
                    .isInstanceOf(MessageFormatException.class)
                    .hasMessageContainingAll(property, "257 bytes", "256");
            assertThat(message.getStringProperty(property)).hasSize(128);
        }
    }

    @Test
    void tagsAndKeysAreStrings() {
        for (String property : new String[] {"JMS_LARCH_TAG", "JMS_LARCH_KEYS"}) {
            assertThatThrownBy(() -> message.setIntProperty(property, 1)).hasMessageContainingAll(property, "string");
        }
    }

    @Test
    void aMessageHasAtMost16KeysWithoutSpaces() {
        String[] keys = Collections.nCopies(17, "key").toArray(String[]::new);
        assertThatThrownBy(() -> LarchMessages.keys(message, keys))
                .isInstanceOf(MessageFormatRuntimeException.class)
                .hasMessageContainingAll("17 keys", "16");
        assertThatThrownBy(() -> LarchMessages.keys(message, "two words")).hasMessageContaining("'two words'");
        assertThatThrownBy(() -> LarchMessages.keys(message, "")).isInstanceOf(MessageFormatRuntimeException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "JMS_LARCH_DELIVER_AT, tomorrow, 2030-12-24T18:00:00Z",
        "JMS_LARCH_DELIVER_AT, 2030-12-24T18:00:00, offset",
        "JMS_LARCH_DELIVER_AT, 1.5, milliseconds",
        "JMS_LARCH_DEDUP_ID, '', is empty",
        "JMS_LARCH_MESSAGE, a, reserved",
        "JMS_LARCH_SESSION, a, reserved",
    })
    void whatDoesNotParseOrIsNotPossibleIsRefusedByNameWithARemedy(String property, String value, String remedy) {
        assertThatThrownBy(() -> message.setStringProperty(property, value))
                .isInstanceOfSatisfying(
                        MessageFormatException.class,
                        e -> assertThat(e.getErrorCode()).isEqualTo("LARCH-110-MESSAGE_FORMAT"))
                .hasMessageContainingAll(property, remedy);
    }

    @Test
    void aReceivedMessageHandsItselfOutThroughAnyWrapper() throws JMSException {
        assertThat(message.getObjectProperty("JMS_LARCH_MESSAGE")).isSameAs(message);
        assertThat(Collections.list(message.getPropertyNames())).isEmpty();
    }

    @Test
    void aSelectorForTagsQuotesThem() {
        assertThat(Tags.anyOf("new", "it's")).isEqualTo("JMS_LARCH_TAG IN ('new', 'it''s')");
        assertThatThrownBy(Tags::anyOf).isInstanceOf(JMSRuntimeException.class).hasMessageContaining("at least one");
    }
}
