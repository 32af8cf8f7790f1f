package org.larchmq.cluster.group;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jgroups.JChannel;
import org.jgroups.View;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.TCPPING;
import org.jgroups.stack.IpAddress;
import org.larchmq.broker.sharding.ShardInfo;
import org.larchmq.cluster.link.Addresses;
import org.larchmq.cluster.link.MutualTls;
import org.larchmq.cluster.link.Registration;

/** This broker in the JGroups group of its cluster. Safe from any thread; only {@link #close} waits. */
public final class Group implements AutoCloseable {
    private static final long LOOK_SECONDS = 2, LATER_SECONDS = 4, GOODBYE_MILLIS = 500, LOOKS_TO_SETTLE = 5;

    private final String clusterName;
    private final Protocols protocols;
    private final GroupFailures failures;
    private final String address;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("larchmq-group", true));
    private volatile Sightings sightings;
    private volatile List<String> expected = List.of();
    private volatile int port;
    private volatile Registration registration; // null before the first
    private final AtomicBoolean isGreetingDue = new AtomicBoolean();
    private JChannel channel; // on the own thread; null until it is connected
    private View lastView;
    private long calmLooks;

    /**
     * @param boundHost the address to listen on
     * @param address   where other brokers reach the links of this one
     * @param tls       null for none
     */
    public Group(String clusterName, GroupSettings settings, String boundHost, String address, MutualTls tls) {
        this.clusterName = clusterName;
        this.address = address;
        this.failures = new GroupFailures(settings);
        this.protocols =
                new Protocols(settings, boundHost, Addresses.parse(address).getHostString(), tls);
    }

    /** Joins in the background, and tries until that works. @param suspected is told the address of each broker that leaves the view */
    public void start(Consumer<String> suspected) {
        sightings = new Sightings(gone -> {
            if (!thread.isShutdown()) suspected.accept(gone);
        });
        // with seeds nobody waits for JGroups, whose start would slow that of the broker
        long delaySeconds = protocols.settings().findsOthers() ? 0 : LATER_SECONDS;
        thread.scheduleWithFixedDelay(this::look, delaySeconds, LOOK_SECONDS, TimeUnit.SECONDS);
    }

    /** Where JGroups listens; 0 until it does. */
    public int port() {
        return port;
    }

    /** The addresses of the links of the brokers in the view. */
    public Set<String> members() {
        return sightings.addresses();
    }

    /** Names the JGroups ports, as host:port, of brokers that were found through seeds or the log. */
    public void expect(Collection<String> channels) {
        expected = List.copyOf(channels);
    }

    /** Publishes this broker's entry in the name service. */
    public void register(Registration own) {
        if (own.equals(registration)) return;
        registration = own;
        if (isGreetingDue.getAndSet(true)) return;
        try {
            thread.execute(this::greetAfterChange);
        } catch (RejectedExecutionException closed) {
            // leaving the view withdraws the registration
        }
    }

    /** The entries of the brokers in the view. */
    public List<Registration> registrations() {
        return sightings.registrations();
    }

    /** Sets the listener for new and changed entries, after {@link #start}. It runs on a thread of JGroups. */
    public void onRegistration(Runnable changed) {
        sightings.onRegistration(() -> {
            if (!thread.isShutdown()) changed.run();
        });
    }

    private void greetAfterChange() {
        isGreetingDue.set(false);
        try {
            if (channel != null) greet();
        } catch (Exception e) {
            failures.report(e);
        }
    }

    private void greet() throws Exception {
        Registration own = registration;
        if (own != null) channel.send(Sightings.greeting(own));
        if (own == null || own.shard().equals(ShardInfo.MAIN)) channel.send(Sightings.greeting(address));
    }

    private void look() {
        try {
            if (channel == null) connect();
            MERGE3 merge = channel.getProtocolStack().findProtocol(MERGE3.class);
            merge.checkInconsistencies(); // sends nothing unless another view was heard of
            if (isSettled()) return;
            seed(channel);
            greet(); // repeated, since a merge of views loses messages
            merge.sendInfo();
        } catch (Exception | LinkageError e) { // the top of the thread, whose executor would drop the task in silence
            failures.report(e);
        }
    }

    /** Whether the view has been the same for some looks, with all brokers that the links have found and at least one. */
    private boolean isSettled() {
        View view = channel.getView();
        boolean isComplete = view.size() > Math.max(1, expected.size());
        calmLooks = isComplete && view.equals(lastView) ? calmLooks + 1 : 0;
        lastView = view;
        return calmLooks >= LOOKS_TO_SETTLE;
    }

    private void connect() throws Exception {
        JChannel made =
                new JChannel(protocols.stack(failures::report)).name(address).setReceiver(sightings);
        try {
            seed(made);
            channel = made.connect(clusterName);
        } finally {
            if (channel == null) made.close();
        }
        port = ((IpAddress) made.getProtocolStack().getTransport().localPhysicalAddress()).getPort();
    }

    private void seed(JChannel of) {
        TCPPING seeds = of.getProtocolStack().findProtocol(TCPPING.class);
        if (seeds == null) return;
        seeds.setInitialHosts(expected.stream()
                .map(Addresses::parse)
                .map(named -> new InetSocketAddress(named.getHostString(), named.getPort()))
                .filter(found -> !found.isUnresolved())
                .toList());
    }

    /** Leaves the group. Waits briefly only: the others also notice a broker that does not say goodbye. */
    @Override
    public synchronized void close() {
        if (thread.isShutdown()) return;
        thread.execute(() -> {
            if (channel != null) channel.close();
        });
        thread.shutdown();
        try {
            thread.awaitTermination(GOODBYE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
