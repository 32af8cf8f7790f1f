import org.apache.activemq.broker.BrokerFactory;

/** Runs ActiveMQ Classic with the given activemq.xml. */
class Start {
    public static void main(String[] arguments) throws Exception {
        var broker = BrokerFactory.createBroker("xbean:file:" + arguments[0], true);
        if (!broker.waitUntilStarted()) {
            System.exit(1);
        }
        System.out.println("broker ready");
        broker.waitUntilStopped();
    }
}
