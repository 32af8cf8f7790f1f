package org.larchmq.ra.inbound;

import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import java.time.Duration;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.extension.OnReturn;

/**
 * What becomes of a message that a bean fails with. -1 leaves a setting to the broker.
 *
 * @param delayMillis   until the next attempt
 * @param maxDeliveries attempts after which the message is a dead letter
 */
public record Redelivering(int delayMillis, int maxDeliveries) {
    boolean isSet() {
        return delayMillis >= 0 || maxDeliveries > 0;
    }

    /** Applies the settings to a message before the bean gets it, so that the bean can say otherwise. */
    void applyTo(Message message) {
        if (!isSet()) return;
        OnReturn onReturn = LarchMessages.onReturn(message);
        if (delayMillis >= 0) onReturn.retryAfter(Duration.ofMillis(delayMillis));
        try {
            if (maxDeliveries > 0 && message.getIntProperty("JMSXDeliveryCount") >= maxDeliveries) {
                onReturn.deadLetterUnlessExcused("maxDeliveries=" + maxDeliveries + " of the message-driven bean");
            }
        } catch (JMSException e) {
            throw new JMSRuntimeException(e.getMessage(), e.getErrorCode(), e);
        }
    }
}
