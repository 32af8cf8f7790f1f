package org.larchmq.jms.internal.message;

import jakarta.jms.JMSException;
import java.time.Instant;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.message.ExtensionRules;
import org.larchmq.message.ForeignProperties;
import org.larchmq.message.ProtocolException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The properties by which an application asks for vendor extensions, and what their values may be. They are checked
 * when they are set, so that the error appears where the mistake is.
 */
public final class ExtensionProperties {
    public static final String GROUP_ID = ExtensionRules.GROUP_ID;
    public static final String TAG = ExtensionRules.TAG;
    public static final String KEYS = ExtensionRules.KEYS;
    public static final String DELIVER_AT = ExtensionRules.DELIVER_AT;
    public static final String MESSAGE = ExtensionRules.MESSAGE;
    public static final String SESSION = ExtensionRules.SESSION;
    static final String ARTEMIS_DELIVER_AT = ExtensionRules.ARTEMIS_DELIVER_AT;

    private static final Logger LOG = LoggerFactory.getLogger(ExtensionProperties.class);
    private static final ForeignProperties FOREIGN = new ForeignProperties((name, remedy) ->
            LOG.warn("LMQ658 The property {} does not have the effect that it has in ActiveMQ; {}", name, remedy));

    private ExtensionProperties() {}

    /** @throws jakarta.jms.MessageFormatException when the property is one of these and its value is not allowed */
    static void check(String name, Object value) throws JMSException {
        try {
            ExtensionRules.check(name, value);
            FOREIGN.check(name, value);
        } catch (ProtocolException e) {
            throw JmsErrors.messageFormat(e.getMessage());
        }
    }

    /** See {@link ExtensionRules#requestedDeliveryMillis}. */
    static long requestedDeliveryMillis(Object deliverAt, Object artemisDeliverAt) throws JMSException {
        try {
            return ExtensionRules.requestedDeliveryMillis(deliverAt, artemisDeliverAt);
        } catch (ProtocolException e) {
            throw JmsErrors.messageFormat(e.getMessage());
        }
    }

    /** See {@link ExtensionRules#millis}. */
    public static long millis(Instant instant) {
        return ExtensionRules.millis(instant);
    }
}
