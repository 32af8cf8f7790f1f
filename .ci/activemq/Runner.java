import jakarta.jms.ConnectionFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;

/** Runs scenarios concurrently. Arguments: the broker, the client, its URL, a pattern for Class.method, and the classes. */
final class Runner {
    private static final Map<String, String> FACTORIES = Map.of(
            "larchmq", "org.larchmq.jms.LarchConnectionFactory",
            "artemis", "org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory",
            "classic", "org.apache.activemq.ActiveMQConnectionFactory",
            "qpid", "org.apache.qpid.jms.JmsConnectionFactory");

    public static void main(String[] arguments) throws Exception {
        String broker = arguments[0], client = arguments[1];
        var factory = (ConnectionFactory) Class.forName(FACTORIES.get(client.equals("native") ? broker : client))
                .getConstructor(String.class)
                .newInstance(arguments[2]);
        var isSelected = Pattern.compile(arguments[3]).asPredicate();
        List<Callable<Boolean>> runs = new ArrayList<>();
        for (String file : List.of(arguments).subList(4, arguments.length)) {
            for (Method method : Class.forName(file).getDeclaredMethods()) {
                if (applies(method.getAnnotation(Scenario.class), broker, client) && isSelected.test(file + "." + method.getName()))
                    runs.add(() -> passes(method, new Peer(broker, client, file + "-" + method.getName() + "-" + client, factory)));
            }
        }
        boolean allPassed = true;
        for (Future<Boolean> run : Executors.newFixedThreadPool(6).invokeAll(runs)) allPassed &= run.get();
        System.exit(allPassed ? 0 : 1);
    }

    private static boolean applies(Scenario scenario, String broker, String client) {
        return scenario != null
                && (broker.equals("larchmq") || List.of(scenario.on()).contains(broker))
                && List.of(scenario.clients()).contains(client);
    }

    private static boolean passes(Method scenario, Peer peer) {
        try (peer) {
            scenario.invoke(null, peer);
        } catch (Exception e) {
            synchronized (System.out) {
                System.out.println("FAILED " + peer.name + " on " + peer.broker);
                (e instanceof InvocationTargetException ? e.getCause() : e).printStackTrace(System.out);
            }
            return false;
        }
        System.out.println("ok " + peer.name);
        return true;
    }
}
