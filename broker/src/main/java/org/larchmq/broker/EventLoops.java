package org.larchmq.broker;

import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SelectStrategyFactory;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.protocol.net.BriefPolling;
import org.larchmq.protocol.net.NativeTransport;

/**
 * Creates the broker's event loops with the API that Netty 4.1 and 4.2 share. An embedded broker runs on the application's
 * Netty, which Spring Boot 3.5 pins to 4.1. In 4.2 these groups are thin subclasses of {@code MultiThreadIoEventLoopGroup}.
 */
@NullMarked
@SuppressWarnings("deprecation")
final class EventLoops {
    private EventLoops() {}

    static EventLoopGroup create(BrokerSettings.Network settings) {
        ThreadFactory threads = new DefaultThreadFactory("larchmq-io");
        if (!NativeTransport.isEnabled()) return new NioEventLoopGroup(settings.ioThreads(), threads);
        boolean polls = settings.tuning().poll() && Runtime.getRuntime().availableProcessors() > 1;
        SelectStrategyFactory strategy =
                polls ? () -> new BriefPolling(System::nanoTime) : DefaultSelectStrategyFactory.INSTANCE;
        return new EpollEventLoopGroup(settings.ioThreads(), threads, strategy);
    }
}
