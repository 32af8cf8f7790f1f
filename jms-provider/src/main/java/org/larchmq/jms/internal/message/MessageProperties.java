package org.larchmq.jms.internal.message;

import jakarta.jms.JMSException;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageNotWriteableException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.larchmq.jms.error.ClientError;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.Echoes;
import org.larchmq.message.ExtensionRules;
import org.larchmq.message.Values;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The properties of one message: names, values, and whether they may be changed (specification 3.5). */
final class MessageProperties {
    /**
     * Words of the selector language, which cannot be property names (specification 3.5.1). Other spellings, such as
     * {@code true}, are accepted because applications use them, although no selector can refer to them.
     */
    private static final Set<String> RESERVED =
            Set.of("NULL", "TRUE", "FALSE", "NOT", "AND", "OR", "BETWEEN", "LIKE", "IN", "IS", "ESCAPE");

    private static final int MAX_COUNT = 0xFFFF;
    private static final Logger LOG = LoggerFactory.getLogger(MessageProperties.class);
    private static final int MAX_LOGGED_NAMES = 20;
    private static final Set<String> LOGGED_NAMES = ConcurrentHashMap.newKeySet();

    private final Map<String, Object> values = new LinkedHashMap<>();
    private boolean readOnly;
    /** The {@link SendInstructions} that came with a received message. They can be read, but are not sent. */
    private List<String> inherited = List.of();

    Object get(String name) {
        return values.get(name);
    }

    boolean contains(String name) {
        return values.containsKey(name);
    }

    boolean isEmpty() {
        return values.isEmpty();
    }

    Set<String> names() {
        return values.keySet();
    }

    boolean isReadOnly() {
        return readOnly;
    }

    void makeReadOnly() {
        readOnly = true;
    }

    void clear() {
        values.clear();
        inherited = List.of();
        readOnly = false;
    }

    /** @throws IllegalArgumentException when the name is not allowed */
    void set(String name, Object value, Leniency leniency) throws JMSException {
        if (name == null || name.isEmpty()) throw new IllegalArgumentException("a property name is null or empty");
        if (!leniency.acceptsAnyPropertyName()) checkIdentifier(name);
        ExtensionProperties.check(name, value);
        // the Spring starter marks messages that are forwarded as they were received, too
        if (readOnly && !name.equals(ExtensionRules.OUTBOX)) throw notWriteable("properties");
        if (!leniency.acceptsProperty(name, value)) {
            throw new MessageFormatException(
                    "property '" + name + "' cannot hold a " + value.getClass().getTypeName()
                            + "; convert it to a String, or put it into the body",
                    ClientError.MESSAGE_FORMAT.text());
        }
        setUnchecked(name, value instanceof byte[] bytes ? bytes.clone() : value);
    }

    /** Sets a property whatever its name and type. */
    void setUnchecked(String name, Object value) throws JMSException {
        if (values.size() >= MAX_COUNT && !values.containsKey(name)) {
            throw JmsErrors.messageFormat("a message has at most " + MAX_COUNT + " properties");
        }
        if (ExtensionRules.appliesToOneSend(name)) {
            values.remove(name); // or the map would keep the earlier name object
            setInherited(name, SendInstructions.isCopied(name, value));
        }
        boolean isKey = value != null && name.equals(ExtensionProperties.GROUP_ID);
        values.put(name, isKey ? value.toString() : value); // a number orders like its text
    }

    private void setInherited(String name, boolean isInherited) {
        if (isInherited == inherited.contains(name)) return;
        inherited = new ArrayList<>(inherited);
        if (isInherited) inherited.add(name);
        else inherited.remove(name);
    }

    /** Whether the property was meant for the send of a received message, and is not sent again. */
    boolean isInherited(String name) {
        return inherited.contains(name) || Echoes.isCopied(name, values);
    }

    /** Returns the names for an application, which may copy the properties to another message. */
    List<String> listNames() {
        for (String name : inherited) SendInstructions.listed(name, values.get(name));
        return new ArrayList<>(values.keySet());
    }

    void remove(String name) {
        values.remove(name);
        setInherited(name, false);
    }

    /** Sets a property of the provider, even if properties are read-only. */
    void setByProvider(String name, Object value) {
        values.put(name, value);
    }

    static MessageNotWriteableException notWriteable(String part) {
        return new MessageNotWriteableException(
                "the " + part + " of a received message are read-only until they are cleared",
                ClientError.ILLEGAL_STATE.text());
    }

    private static void checkIdentifier(String name) {
        if (!Character.isJavaIdentifierStart(name.charAt(0))) throw notAnIdentifier(name, 0);
        for (int i = 1; i < name.length(); i++) {
            if (!Character.isJavaIdentifierPart(name.charAt(i))) throw notAnIdentifier(name, i);
        }
        if (RESERVED.contains(name)) {
            throw new IllegalArgumentException(
                    "property name '" + name + "' is a reserved word of the selector language");
        }
    }

    private static IllegalArgumentException notAnIdentifier(String name, int at) {
        String problem = "property name '" + name + "' is not an identifier: '" + name.charAt(at) + "' at character "
                + (at + 1) + "; rename it, or set the client option names=activemq";
        if (LOGGED_NAMES.size() < MAX_LOGGED_NAMES && LOGGED_NAMES.add(name))
            LOG.warn(
                    "LMQ668 A property is not set, and Spring's header mapper sends the message without it: {}",
                    problem);
        return new IllegalArgumentException(problem);
    }

    void encode(ByteWriter out) {
        out.putShort(values.size());
        for (Map.Entry<String, Object> entry : values.entrySet()) {
            out.putShortString(entry.getKey());
            Values.write(out, entry.getValue());
        }
    }

    /** Returns the properties of a received message whose own ones are damaged. */
    static MessageProperties unreadable() {
        MessageProperties none = new MessageProperties();
        none.readOnly = true;
        return none;
    }

    static MessageProperties decode(ByteReader in) {
        MessageProperties properties = new MessageProperties();
        int count = in.getUnsignedShort();
        for (int i = 0; i < count; i++) {
            String name = in.getShortString();
            properties.values.put(name, Values.read(in));
            if (ExtensionRules.appliesToOneSend(name)) properties.setInherited(name, true);
        }
        properties.readOnly = true;
        return properties;
    }
}
