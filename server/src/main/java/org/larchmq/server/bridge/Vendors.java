package org.larchmq.server.bridge;

import jakarta.jms.BytesMessage;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.Session;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import javax.naming.Context;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.DeduplicationId;
import org.larchmq.message.ExtensionRules;
import org.larchmq.message.ForwardingProperties;

/** What the bridge knows about particular brokers beyond the messaging API. */
@NullMarked
final class Vendors {
    private static final String CLASSIC_JNDI = "org.apache.activemq.jndi.";
    private static final String QPID_JNDI = "org.apache.qpid.jms.jndi.";
    private static final String CLASSIC_BLOB = "org.apache.activemq.command.ActiveMQBlobMessage";
    private static final String ARTEMIS_MESSAGE = "org.apache.activemq.artemis.jms.client.ActiveMQMessage";

    private static final Pattern CLASSIC_BAD_SCHEME = Pattern.compile("Transport (scheme|not scheme)");
    private static final Pattern ARTEMIS_FORBIDDEN = Pattern.compile("AMQ229(032|213)");
    private static final Pattern CLASSIC_LARGE_FRAME = Pattern.compile("Frame size of .* larger than max allowed");

    /** These describe one delivery or the source's storage, and would mislead a consumer or a broker on the other side. */
    private static final Set<String> SOURCE_PROPERTIES = Set.of(
            "JMSXDeliveryCount",
            "JMSXRcvTimestamp",
            "JMSXConsumerTXID",
            "JMSXProducerTXID",
            "JMSXState",
            "JMSXGroupFirstForConsumer",
            "JMSActiveMQBrokerInTime",
            "JMSActiveMQBrokerOutTime",
            "scheduledJobId",
            "x-opt-delivery-time",
            "x-opt-delivery-delay",
            "__AMQ_CID",
            "_AMQ_ROUTING_TYPE",
            "_AMQ_ROUTE_TO",
            MessageIds.ARTEMIS_AMQP_ID,
            ForwardingProperties.SKIP,
            ExtensionRules.OUTBOX);

    /** Left by a conversion from AMQP. The content type, the body's encoding and an application's annotations are not among them. */
    private static final Pattern AMQP_CONVERSION = Pattern.compile(
            "JMS_AMQP_(HEADER.*|PROPERTIES|FirstAcquirer|DA_.*|MA_x-opt-(jms-.*|ORIG-.*|delivery-time|delivery-delay|routing-type))");

    private Vendors() {}

    /** Overrides those defaults of a client that do not suit a bridge, unless the user has set them. */
    static void addClientDefaults(Properties jndi) {
        String factory = jndi.getProperty(Context.INITIAL_CONTEXT_FACTORY, "");
        if (factory.startsWith(CLASSIC_JNDI)) addClassicDefaults(jndi, jndi.toString());
        if (factory.startsWith(QPID_JNDI)) addQpidDefaults(jndi, jndi.toString());
    }

    private static void addQpidDefaults(Properties jndi, String given) {
        String prefix = "property.connectionfactory.ConnectionFactory.";
        if (!given.contains("prefetchPolicy.")) jndi.setProperty(prefix + "prefetchPolicy.all", "10");
        // It would hide the properties whose names are not identifiers.
        if (!given.contains("validatePropertyNames")) jndi.setProperty(prefix + "validatePropertyNames", "false");
        // It would report a refused send only to the listener, and Classic commits the rest of the transaction.
        if (!given.contains("forceSyncSend")) jndi.setProperty(prefix + "forceSyncSend", "true");
    }

    private static void addClassicDefaults(Properties jndi, String given) {
        // It would buffer 1,000 messages of any size.
        if (!given.contains("prefetchPolicy.")) jndi.setProperty("prefetchPolicy.all", "10");
        // It would dead-letter a batch after six interruptions.
        if (!given.contains("redeliveryPolicy.")) jndi.setProperty("redeliveryPolicy.maximumRedeliveries", "-1");
        // It would dead-letter a message whose ID it has seen.
        if (!given.contains("checkForDuplicates")) jndi.setProperty("checkForDuplicates", "false");
        // TrustedObjects decides instead.
        if (!given.contains("trustedPackages") && !given.contains("trustAllPackages"))
            jndi.setProperty("trustAllPackages", "true");
    }

    /**
     * Keeps Artemis's client at the addresses in its URL. It would spread the routes over those that the broker announces, which may
     * be other nodes or lack the TLS options.
     */
    static void pinToUrl(ConnectionFactory factory, Properties jndi) {
        if (!factory.getClass().getName().startsWith("org.apache.activemq.artemis.")
                || jndi.toString().contains("useTopologyForLoadBalancing")) return;
        try {
            factory.getClass()
                    .getMethod("setUseTopologyForLoadBalancing", boolean.class)
                    .invoke(factory, false);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("add useTopologyForLoadBalancing=false to the URL", e);
        }
    }

    /** Classic can dispatch a message twice to a durable subscriber that connects while it is published. That is no second copy. */
    static boolean repeatsTopicMessages(Properties jndi) {
        return isClassic(jndi);
    }

    static boolean isClassic(Properties jndi) {
        return jndi.getProperty(Context.INITIAL_CONTEXT_FACTORY, "").startsWith(CLASSIC_JNDI);
    }

    static boolean isArtemis(Properties jndi) {
        return jndi.getProperty(Context.INITIAL_CONTEXT_FACTORY, "").startsWith("org.apache.activemq.artemis.");
    }

    /** Over AMQP and OpenWire, Artemis does not tell a queue's routing type, and discards a message that has the wrong one. */
    static void checkCanSendTo(Session session, String name) throws JMSException {
        String client = session.getClass().getPackageName();
        if (name.contains(ArtemisQueue.SEPARATOR)
                && (client.equals("org.apache.qpid.jms") || client.equals("org.apache.activemq")))
            throw new UnsuitableQueueException(
                    name,
                    "cannot be inspected with this client, so Artemis might discard messages",
                    "use artemis-jakarta-client-all in remote.classpath, and its factory in remote.jndi");
    }

    static boolean isCopied(String property, boolean isInbound) {
        if (SOURCE_PROPERTIES.contains(property)
                || ExtensionRules.concernsScheduling(property)
                || property.equals(ExtensionRules.TIMER)) return false;
        if (property.startsWith("_AMQ_LARGE_") || property.startsWith("__HDR_")) return false;
        if (property.startsWith("JMS_AMQP_")
                && AMQP_CONVERSION.matcher(property).matches()) return false;
        // Artemis refuses a whole transaction for one known ID, so a batch could never be repeated.
        return isInbound
                || !(property.equals(DeduplicationId.ARTEMIS_PROPERTY) || property.equals(DeduplicationId.PROPERTY));
    }

    /** Refuses the bytes that Classic decodes only for its own AMQP consumers. */
    static void checkNotEncodedAmqp(BytesMessage message) throws JMSException {
        if (Boolean.TRUE.equals(message.getObjectProperty("JMS_AMQP_NATIVE")))
            throw new MessageFormatException("its body is an encoded AMQP message; use an amqp:// connector with"
                    + " transport.transformer=jms on ActiveMQ Classic, or bridge this destination with Qpid JMS"
                    + " and without deadLetters");
    }

    /** Classic's client reads most of its URL only when it connects. An unknown host may be a passing failure. */
    static boolean isMalformedUrl(Exception failure) {
        return Failures.hasCause(failure, URISyntaxException.class)
                || (Failures.hasCause(failure, IllegalArgumentException.class)
                        && !Failures.hasCause(failure, UnresolvedAddressException.class))
                || CLASSIC_BAD_SCHEME.matcher(Failures.describe(failure)).find();
    }

    /** Over AMQP, Artemis reports some missing permissions as internal errors. */
    static boolean isForbidden(Exception failure) {
        return Failures.hasCause(failure, JMSSecurityException.class)
                || ARTEMIS_FORBIDDEN.matcher(Failures.describe(failure)).find();
    }

    /** Classic's client has no exception type for a header above 64 KiB. */
    static boolean isHeaderTooLong(Exception failure) {
        return Failures.describe(failure).contains("too long to encode");
    }

    /** Classic's client refuses a message above the negotiated {@code maxFrameSize}, and can keep its connection. */
    static boolean isFrameTooLarge(Exception failure) {
        return CLASSIC_LARGE_FRAME.matcher(Failures.describe(failure)).find();
    }

    /** Whether a message of none of the five body types has a body all the same. */
    static boolean hasHiddenBody(Message message) {
        Class<?> type = message.getClass();
        if (!type.getName().equals(ARTEMIS_MESSAGE)) return type.getName().equals(CLASSIC_BLOB);
        try {
            Method core = type.getMethod("getCoreMessage");
            return (int) core.getReturnType().getMethod("getBodySize").invoke(core.invoke(message)) > 0;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot tell whether the message has a body", e);
        }
    }
}
