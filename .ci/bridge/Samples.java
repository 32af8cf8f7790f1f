import jakarta.jms.BytesMessage;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** One message of each kind, and a description that is equal on both sides of the bridge. */
final class Samples {
    private Samples() {}

    static Map<String, Message> create(Session session) throws JMSException {
        Map<String, Message> all = new LinkedHashMap<>();
        all.put("plain", session.createMessage());
        all.put("text", session.createTextMessage("\u00e4\u20ac\ud83c\udf32"));
        all.put("null-text", session.createTextMessage());
        all.put("long-text", session.createTextMessage("x".repeat(1 << 20)));
        all.put("object", session.createObjectMessage("an object".toCharArray()));
        for (int size : new int[] {0, 100, 50 << 20}) {
            byte[] body = new byte[size];
            new Random(size).nextBytes(body);
            BytesMessage bytes = session.createBytesMessage();
            bytes.writeBytes(body);
            all.put("bytes-" + size, bytes);
        }
        MapMessage map = session.createMapMessage();
        StreamMessage stream = session.createStreamMessage();
        for (Object value : List.of(true, (byte) 1, (short) 2, 3, 4L, 5f, 6d, 'c', "text", new byte[] {7})) {
            map.setObject(value.getClass().getSimpleName(), value);
            stream.writeObject(value);
        }
        all.put("map", map);
        all.put("stream", stream);
        for (Message message : all.values()) {
            message.setJMSType("sample");
            message.setJMSCorrelationID("request-1");
            message.setJMSReplyTo(message == map ? session.createTopic("news") : session.createQueue("replies"));
            message.setStringProperty("JMSXGroupID", "samples");
            message.setShortProperty("amount", (short) 3);
        }
        return all;
    }

    static String describe(Message message) throws JMSException {
        List<Object> parts = new ArrayList<>();
        parts.add(message.getJMSType());
        parts.add(message.getJMSCorrelationID());
        Destination replyTo = message.getJMSReplyTo();
        parts.add(replyTo instanceof Queue queue ? queue.getQueueName() : "topic:" + ((Topic) replyTo).getTopicName());
        parts.add(message.getObjectProperty("JMSXGroupID"));
        parts.add(message.getObjectProperty("amount"));
        if (message instanceof TextMessage text) parts.add(Objects.hashCode(text.getText()));
        if (message instanceof ObjectMessage object) parts.add(new String((char[]) object.getObject()));
        if (message instanceof MapMessage map) {
            Enumeration<?> names = map.getMapNames();
            for (Object name : new TreeSet<>(Collections.list(names))) parts.add(map.getObject((String) name));
        }
        if (message instanceof BytesMessage bytes) {
            bytes.reset();
            byte[] body = new byte[(int) bytes.getBodyLength()];
            bytes.readBytes(body);
            parts.add(body);
        }
        if (message instanceof StreamMessage stream) {
            stream.reset();
            for (int i = 0; i < 10; i++) parts.add(stream.readObject());
        }
        return parts.stream().map(Samples::typed).collect(Collectors.joining(","));
    }

    private static String typed(Object value) {
        if (value instanceof byte[] bytes) return bytes.length + "#" + Arrays.hashCode(bytes);
        return value == null ? "null" : value.getClass().getSimpleName() + ":" + value;
    }
}
