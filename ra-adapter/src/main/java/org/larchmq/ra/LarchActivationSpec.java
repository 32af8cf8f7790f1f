package org.larchmq.ra;

import jakarta.jms.Destination;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.resource.spi.ActivationSpec;
import jakarta.resource.spi.InvalidPropertyException;
import jakarta.resource.spi.ResourceAdapter;
import java.io.Serializable;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.ra.inbound.Lookup;
import org.larchmq.ra.inbound.Reconnecting;
import org.larchmq.ra.inbound.Redelivering;
import org.larchmq.ra.inbound.Subscription;

/**
 * The activation properties of a message-driven bean: those of the Jakarta Messaging specification, and a few of
 * LarchMQ's. None is required but a destination.
 */
public final class LarchActivationSpec implements ActivationSpec, Serializable {
    private static final long serialVersionUID = 1;
    private static final String AUTO = "Auto-acknowledge", DUPS_OK = "Dups-ok-acknowledge";
    private static final String DURABLE = "Durable", NON_DURABLE = "NonDurable";
    private static final int HOUR_MILLIS = 3_600_000;

    private transient ResourceAdapter adapter;
    private Login login = Login.NONE;
    private String destination;
    private String destinationLookup;
    private String connectionFactoryLookup;
    private String destinationType;
    private String messageSelector;
    private String acknowledgeMode = AUTO;
    private String subscriptionDurability = NON_DURABLE;
    private String subscriptionName;
    private String clientId;
    private Integer maxSession = 15;
    private Integer maxMessages = 1;
    private Integer redeliveryDelay = -1;
    private Integer maxDeliveries = -1;
    private Integer initialReconnectDelay = 500;
    private Integer maxReconnectDelay = 30_000;
    private Integer maxReconnectAttempts = -1;

    /** @throws InvalidPropertyException that names the property, its value, and what is expected */
    @Override
    public void validate() throws InvalidPropertyException {
        if (isEmpty(destination) && isEmpty(destinationLookup)) {
            throw invalid("destinationLookup", null, "the JNDI name of a queue or topic, or destination, its name");
        }
        boolean hasType = Queue.class.getName().equals(destinationType)
                || Topic.class.getName().equals(destinationType);
        if (!hasType && (!isEmpty(destinationType) || isEmpty(destinationLookup))) {
            throw invalid("destinationType", destinationType, "jakarta.jms.Queue or jakarta.jms.Topic");
        }
        expectOneOf("acknowledgeMode", acknowledgeMode, AUTO, DUPS_OK);
        expectOneOf("subscriptionDurability", subscriptionDurability, DURABLE, NON_DURABLE);
        if (isDurable() && isEmpty(subscriptionName)) {
            throw invalid("subscriptionName", null, "a name, because subscriptionDurability is Durable");
        }
        if (isDurable() && type() == Queue.class) {
            throw invalid("destinationType", destinationType, "jakarta.jms.Topic for subscriptionDurability=Durable");
        }
        expectBetween("maxSession", maxSession, 1, 10_000);
        expectBetween("maxMessages", maxMessages, 1, 50);
        expectBetween("redeliveryDelay", redeliveryDelay, -1, Integer.MAX_VALUE);
        if (maxDeliveries == null || maxDeliveries < 1 && maxDeliveries != -1) {
            throw invalid("maxDeliveries", maxDeliveries, "a positive number, or -1 for the broker's limit");
        }
        expectBetween("initialReconnectDelay", initialReconnectDelay, 1, HOUR_MILLIS);
        expectBetween("maxReconnectDelay", maxReconnectDelay, 1, HOUR_MILLIS);
        expectBetween("maxReconnectAttempts", maxReconnectAttempts, -1, Integer.MAX_VALUE);
        try {
            if (login.url() != null) login.factory(new LarchXAConnectionFactory());
        } catch (IllegalArgumentException e) {
            throw invalid("url", login.address(), "the URL of a broker: " + e.getMessage());
        }
    }

    private static void expectBetween(String property, Integer value, int least, int most)
            throws InvalidPropertyException {
        if (value == null || value < least || value > most) throw invalid(property, value, least + " to " + most);
    }

    private static void expectOneOf(String property, String value, String one, String other)
            throws InvalidPropertyException {
        if (!one.equalsIgnoreCase(value) && !other.equalsIgnoreCase(value)) {
            throw invalid(property, value, one + " or " + other);
        }
    }

    private static InvalidPropertyException invalid(String property, Object value, String expected) {
        return new InvalidPropertyException(
                "the activation property " + property + " is " + value + "; expected " + expected);
    }

    private static boolean isEmpty(String text) {
        return text == null || text.isBlank();
    }

    private boolean isDurable() {
        return DURABLE.equalsIgnoreCase(subscriptionDurability);
    }

    private Class<? extends Destination> type() {
        if (isEmpty(destinationType)) return Destination.class;
        if (Topic.class.getName().equals(destinationType)) return Topic.class;
        return Queue.class;
    }

    /** What the bean listens to. */
    Subscription subscription() {
        return new Subscription(
                isEmpty(destinationLookup) ? null : new Lookup(destinationLookup),
                destination,
                type(),
                isEmpty(messageSelector) ? null : messageSelector,
                isEmpty(subscriptionName) ? null : subscriptionName,
                isDurable(),
                isEmpty(clientId) ? null : clientId,
                DUPS_OK.equalsIgnoreCase(acknowledgeMode) ? Session.DUPS_OK_ACKNOWLEDGE : Session.AUTO_ACKNOWLEDGE,
                maxSession,
                maxMessages,
                new Redelivering(redeliveryDelay, maxDeliveries));
    }

    Reconnecting reconnecting() {
        return new Reconnecting(initialReconnectDelay, maxReconnectDelay, maxReconnectAttempts);
    }

    ChosenBroker broker(LarchResourceAdapter owner) {
        return new ChosenBroker(
                isEmpty(connectionFactoryLookup) ? null : new Lookup(connectionFactoryLookup),
                login,
                owner.login(),
                owner.family());
    }

    // Properties.

    @Override
    public ResourceAdapter getResourceAdapter() {
        return adapter;
    }

    @Override
    public void setResourceAdapter(ResourceAdapter adapter) {
        this.adapter = adapter;
    }

    public String getUrl() {
        return login.url();
    }

    public void setUrl(String url) {
        login = login.withUrl(url);
    }

    public String getUser() {
        return login.user();
    }

    public void setUser(String user) {
        login = login.withUser(user);
    }

    public String getPassword() {
        return login.password();
    }

    public void setPassword(String password) {
        login = login.withPassword(password);
    }

    public String getDestination() {
        return destination;
    }

    public void setDestination(String name) {
        destination = name;
    }

    public String getConnectionFactoryLookup() {
        return connectionFactoryLookup;
    }

    public void setConnectionFactoryLookup(String name) {
        connectionFactoryLookup = name;
    }

    public String getDestinationLookup() {
        return destinationLookup;
    }

    public void setDestinationLookup(String jndiName) {
        destinationLookup = jndiName;
    }

    public String getDestinationType() {
        return destinationType;
    }

    public void setDestinationType(String className) {
        destinationType = className;
    }

    public String getMessageSelector() {
        return messageSelector;
    }

    public void setMessageSelector(String selector) {
        messageSelector = selector;
    }

    public String getAcknowledgeMode() {
        return acknowledgeMode;
    }

    /** @param mode also with an underscore, as the platform's {@code ActivationConfigProperty} writes it */
    public void setAcknowledgeMode(String mode) {
        acknowledgeMode = mode == null ? null : mode.replace('_', '-');
    }

    public String getSubscriptionDurability() {
        return subscriptionDurability;
    }

    public void setSubscriptionDurability(String durability) {
        subscriptionDurability = durability;
    }

    public String getSubscriptionName() {
        return subscriptionName;
    }

    public void setSubscriptionName(String name) {
        subscriptionName = name;
    }

    public String getClientId() {
        return clientId;
    }

    public void setClientId(String id) {
        clientId = id;
    }

    public Integer getMaxSession() {
        return maxSession;
    }

    /** @param sessions how many instances of the bean work at the same time */
    public void setMaxSession(Integer sessions) {
        maxSession = sessions;
    }

    public Integer getMaxMessages() {
        return maxMessages;
    }

    /** @param messages how many an instance is lent at once; each has a transaction of its own */
    public void setMaxMessages(Integer messages) {
        maxMessages = messages;
    }

    public Integer getRedeliveryDelay() {
        return redeliveryDelay;
    }

    /** @param millis how long a failed message waits; -1 for what the broker has set */
    public void setRedeliveryDelay(Integer millis) {
        redeliveryDelay = millis;
    }

    public Integer getMaxDeliveries() {
        return maxDeliveries;
    }

    /** @param attempts after which a message is a dead letter, unless the broker allows fewer; -1 for its limit */
    public void setMaxDeliveries(Integer attempts) {
        maxDeliveries = attempts;
    }

    public Integer getInitialReconnectDelay() {
        return initialReconnectDelay;
    }

    /** @param millis the longest first pause after a failure; pauses double from there */
    public void setInitialReconnectDelay(Integer millis) {
        initialReconnectDelay = millis;
    }

    public Integer getMaxReconnectDelay() {
        return maxReconnectDelay;
    }

    /** @param millis the longest pause between two attempts to connect */
    public void setMaxReconnectDelay(Integer millis) {
        maxReconnectDelay = millis;
    }

    public Integer getMaxReconnectAttempts() {
        return maxReconnectAttempts;
    }

    /** @param attempts how often to try again in one outage; -1 for no limit */
    public void setMaxReconnectAttempts(Integer attempts) {
        maxReconnectAttempts = attempts;
    }
}
