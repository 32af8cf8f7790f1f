import java.nio.file.Path;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.spi.core.security.ActiveMQJAASSecurityManager;

/** Runs Artemis with the given broker.xml. */
class Start {
    public static void main(String[] arguments) throws Exception {
        var broker = new EmbeddedActiveMQ()
                .setConfigResourcePath(Path.of(arguments[0]).toUri().toString())
                .setSecurityManager(new ActiveMQJAASSecurityManager("activemq"))
                .start();
        if (!broker.getActiveMQServer().isActive()) {
            System.exit(1);
        }
        System.out.println("broker ready");
        Thread.currentThread().join();
    }
}
