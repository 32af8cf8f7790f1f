import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;

/** Counts the messages of queues on Artemis, or creates or deletes multicast queues. Arguments: URL count|create|delete QUEUE... */
public final class CoreQueues {
    public static void main(String[] arguments) throws Exception {
        try (var locator = ActiveMQClient.createServerLocator(arguments[0]);
                var session = locator.createSessionFactory().createSession()) {
            for (int i = 2; i < arguments.length; i++) {
                String name = arguments[i];
                switch (arguments[1]) {
                    case "create" ->
                        session.createQueue(QueueConfiguration.of(name).setRoutingType(RoutingType.MULTICAST));
                    case "delete" -> session.deleteQueue(name);
                    default -> {
                        var queue = session.queueQuery(SimpleString.of(name));
                        if (queue.isExists()) System.out.println(name + "=" + queue.getMessageCount());
                    }
                }
            }
        }
    }
}
