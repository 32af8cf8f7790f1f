package org.larchmq.broker;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.protocol.connection.ProtocolPort;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What clients come through: event loops, and a port that was taken.
 *
 * @param shardLoop   the loop that also runs the shard
 * @param memoryBytes outside of the heap for what waits until clients read it
 */
record Network(EventLoopGroup loops, EventLoop shardLoop, ClientPorts clients, long memoryBytes) {
    private static final Logger LOG = LoggerFactory.getLogger(Network.class);

    /** Takes the port. When it throws, nothing is left running. */
    static Network open(BrokerSettings settings, List<ProtocolPort> protocolPorts) throws BrokerStartException {
        long memoryBytes = DirectMemory.shareOfClients(
                Broker.directMemoryBytes(), settings.store().tailMemoryBytes());
        EventLoopGroup loops = EventLoops.create(settings.network());
        ClientPorts clients = null;
        try {
            EventLoop shardLoop = loops.next();
            ClientPorts opened = ClientPorts.open(settings, loops);
            opened.openProtocolPorts(settings, protocolPorts, shardLoop);
            clients = opened;
            return new Network(loops, shardLoop, clients, memoryBytes);
        } finally {
            if (clients == null) close(loops);
        }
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
                LOG.debug("The port was not bound", e);
                break;
            }
        }
        if (isInterrupted) Thread.currentThread().interrupt();
    }

    private static void close(EventLoopGroup loops) {
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly(6_000);
    }
}
