package org.larchmq.broker;

import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.protocol.net.BriefPolling;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What clients come through: event loops, and a port that was taken.
 *
 * @param shardLoop   the loop that also runs the shard
 * @param memoryBytes outside of the heap for what waits until clients read it
 */
record Network(MultiThreadIoEventLoopGroup loops, EventLoop shardLoop, ClientPorts clients, long memoryBytes) {
    private static final Logger LOG = LoggerFactory.getLogger(Network.class);

    /** Takes the port. When it throws, nothing is left running. */
    static Network open(BrokerSettings settings) throws BrokerStartException {
        long memoryBytes = DirectMemory.shareOfClients(
                Broker.directMemoryBytes(), settings.store().tailMemoryBytes());
        var loops = new MultiThreadIoEventLoopGroup(
                settings.network().ioThreads(), new DefaultThreadFactory("larchmq-io"), io(settings.network()));
        ClientPorts clients = null;
        try {
            EventLoop shardLoop = loops.next();
            clients = ClientPorts.open(settings, loops);
            return new Network(loops, shardLoop, clients, memoryBytes);
        } finally {
            if (clients == null) close(loops);
        }
    }

    private static IoHandlerFactory io(BrokerSettings.Network settings) {
        if (!Epoll.isAvailable()) return NioIoHandler.newFactory();
        if (!settings.tuning().poll() || Runtime.getRuntime().availableProcessors() == 1)
            return EpollIoHandler.newFactory();
        return EpollIoHandler.newFactory(0, () -> new BriefPolling(System::nanoTime));
    }

    boolean isOwnThread() {
        for (EventExecutor loop : loops) if (loop.inEventLoop()) return true;
        return false;
    }

    /** Ends a network, also one that is still being opened: its port and its threads would stay otherwise. */
    static void close(Future<Network> opening) {
        boolean isInterrupted = false;
        while (true) {
            try {
                Network open = opening.get();
                close(open.loops);
                open.clients.close();
                break;
            } catch (InterruptedException e) {
                isInterrupted = true;
            } catch (ExecutionException e) {
                LOG.debug("The port was not taken", e);
                break;
            }
        }
        if (isInterrupted) Thread.currentThread().interrupt();
    }

    private static void close(MultiThreadIoEventLoopGroup loops) {
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly(6_000);
    }
}
