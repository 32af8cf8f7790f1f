import static java.util.concurrent.TimeUnit.SECONDS;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.qpid.protonj2.client.Client;
import org.apache.qpid.protonj2.client.Connection;
import org.apache.qpid.protonj2.client.ConnectionOptions;
import org.apache.qpid.protonj2.client.Delivery;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.Receiver;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.apache.qpid.protonj2.client.Sender;
import org.apache.qpid.protonj2.client.SenderOptions;
import org.apache.qpid.protonj2.client.exceptions.ClientException;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;

/** A protonj2 connection with the steps that scenarios share. The kind of an address is "queue" or "topic". */
final class Peer implements AutoCloseable {
    final Connection connection;

    Peer(URI url) throws ClientException {
        this(url, Client.create());
    }

    Peer(URI url, Client client) throws ClientException {
        var options = new ConnectionOptions()
                .openTimeout(Scenarios.TIMEOUT_SECONDS, SECONDS)
                .sendTimeout(Scenarios.TIMEOUT_SECONDS, SECONDS);
        connection = client.connect(url.getHost(), url.getPort(), options);
    }

    Sender sender(String kind, String address) throws Exception {
        var options = new SenderOptions();
        options.targetOptions().capabilities(kind);
        return connection.openSender(address, options).openFuture().get();
    }

    /** Without bodies, it only creates the destination. */
    void put(String kind, String address, Object... bodies) throws Exception {
        try (Sender sender = sender(kind, address)) {
            for (Object body : bodies) send(sender, Message.create(body).property("origin", address));
        }
    }

    static void send(Sender sender, Message<?> message) throws ClientException {
        sender.send(message).awaitAccepted(Scenarios.TIMEOUT_SECONDS, SECONDS);
    }

    Receiver receiver(String kind, String address) throws Exception {
        var options = new ReceiverOptions();
        options.sourceOptions().capabilities(kind);
        return connection.openReceiver(address, options).openFuture().get();
    }

    Receiver selecting(String queue, String selector) throws Exception {
        var options = new ReceiverOptions();
        var filter = new UnknownDescribedType(Symbol.valueOf("apache.org:selector-filter:string"), selector);
        options.sourceOptions().filters(Map.of("jms-selector", filter));
        return connection.openReceiver(queue, options).openFuture().get();
    }

    /** The next dead letter that was {@link #put} into a queue. */
    Object deadLetter(String origin) throws Exception {
        return next(selecting("DLQ", "origin = '" + origin + "'")).message().body();
    }

    static Delivery next(Receiver receiver) throws ClientException {
        return Objects.requireNonNull(receiver.receive(Scenarios.TIMEOUT_SECONDS, SECONDS), "nothing arrived");
    }

    static List<Object> take(Receiver receiver, int count) throws ClientException {
        List<Object> bodies = new ArrayList<>();
        while (bodies.size() < count) bodies.add(next(receiver).message().body());
        return bodies;
    }

    /** Drains a queue, which shows without a timeout that nothing else is there. */
    List<Object> rest(String queue) throws Exception {
        try (Receiver receiver = connection.openReceiver(queue, new ReceiverOptions().creditWindow(0))) {
            receiver.openFuture().get().addCredit(100).drain().get();
            return take(receiver, (int) receiver.queuedDeliveries());
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
