import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.QueueBrowser;
import java.time.LocalDate;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.apache.activemq.ActiveMQConnectionFactory;

/** Sends messages that the bridge rejects to Classic, and prints the sizes of its queues orders and rejected. Arguments: URL COUNT. */
public final class Unbridgeable {
    public static void main(String[] arguments) throws JMSException {
        try (JMSContext context = new ActiveMQConnectionFactory(arguments[0]).createContext()) {
            context.start();
            for (int left = Integer.parseInt(arguments[1]); left > 0; left--)
                context.createProducer().send(context.createQueue("orders"), LocalDate.EPOCH);
            for (String queue : List.of("orders", "rejected")) {
                try (QueueBrowser browser = context.createBrowser(context.createQueue(queue))) {
                    Enumeration<?> messages = browser.getEnumeration();
                    System.out.println(Collections.list(messages).size());
                }
            }
        }
    }
}
