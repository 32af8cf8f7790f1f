package shop;

import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import org.larchmq.jms.LarchConnectionFactory;

/** Sends and receives a message that is large enough to be compressed. The arguments are a URL, a user and a password. */
public final class RoundTrip {
    public static void main(String[] arguments) {
        String text = "order 4711 ".repeat(1000);
        try (JMSContext context = new LarchConnectionFactory(arguments[0]).createContext(arguments[1], arguments[2])) {
            Queue orders = context.createQueue("orders");
            context.createProducer().send(orders, text);
            String received = context.createConsumer(orders).receiveBody(String.class, 60_000);
            if (!text.equals(received)) throw new AssertionError("received " + received);
        }
    }
}
