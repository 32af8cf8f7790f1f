import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.broker.BrokerStartup;
import org.apache.rocketmq.common.ServiceThread;
import org.apache.rocketmq.namesrv.NamesrvStartup;
import org.apache.rocketmq.store.MessageStore;
import org.apache.rocketmq.store.ha.DefaultHAService;

/**
 * Runs RocketMQ's broker in one JVM with its name server, until standard input ends. The arguments are their configuration files;
 * without the second, no name server starts. Each input line names a topic whose messages are to expire.
 */
public final class RocketMqServer {
    private RocketMqServer() {}

    /** RocketMQ's replication listener ignores {@code bindAddress}, and would be reachable from other hosts. */
    public static final class NoReplication extends DefaultHAService {
        @Override
        public void start() {}

        @Override
        public void shutdown() {}
    }

    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        if (arguments.length > 1) NamesrvStartup.main0(new String[] {"-c", arguments[1]});
        BrokerController broker = BrokerStartup.createBrokerController(new String[] {"-c", arguments[0]});
        if (!(broker.getMessageStore().getHaService() instanceof NoReplication)) {
            System.err.println("RocketMQ has not loaded " + NoReplication.class);
            Runtime.getRuntime().halt(1);
        }
        stopTransactionMetrics(broker);
        BrokerStartup.start(broker);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String topic = input.readLine(); topic != null; topic = input.readLine()) expire(broker, topic);
        Runtime.getRuntime().halt(0);
    }

    /** The thread that saves these statistics spins on an idle broker, and no setting turns it off. */
    private static void stopTransactionMetrics(BrokerController broker) throws ReflectiveOperationException {
        Field service = BrokerController.class.getDeclaredField("transactionMetricsFlushService");
        service.setAccessible(true);
        ((ServiceThread) service.get(broker)).shutdown();
    }

    /** Does to one topic what the deletion of old log files does to all of them. */
    private static void expire(BrokerController broker, String topic) {
        MessageStore store = broker.getMessageStore();
        int queues = broker.getTopicConfigManager().selectTopicConfig(topic).getReadQueueNums();
        for (int queue = 0; queue < queues; queue++)
            store.findConsumeQueue(topic, queue).correctMinOffset(store.getMaxPhyOffset());
    }
}
