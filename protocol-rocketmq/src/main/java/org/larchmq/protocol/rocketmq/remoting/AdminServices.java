package org.larchmq.protocol.rocketmq.remoting;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Caller;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.admin.BrokerAdministration;
import org.larchmq.protocol.rocketmq.admin.ConsumeModes;

/** What the administrative requests of all connections share. Its threads exist only while there is work. */
@NullMarked
final class AdminServices {
    private static final int THREADS = 8;
    private static final int MAX_WAITING_REQUESTS = 512;
    private static final long IDLE_SECONDS = 10;

    private final ConnectedClients clients = new ConnectedClients();
    private final ConsumeModes modes = new ConsumeModes();
    private final ThreadPoolExecutor workers = new ThreadPoolExecutor(
            THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_WAITING_REQUESTS), task -> {
                Thread thread = new Thread(task, "larchmq-rocketmq-admin");
                thread.setDaemon(true);
                return thread;
            });
    private volatile @Nullable Function<Caller, BrokerAdministration> administration;

    AdminServices() {
        workers.allowCoreThreadTimeOut(true);
    }

    ConnectedClients clients() {
        return clients;
    }

    ConsumeModes modes() {
        return modes;
    }

    void administerWith(Function<Caller, BrokerAdministration> operations) {
        administration = operations;
    }

    BrokerAdministration administration(Caller caller) {
        Function<Caller, BrokerAdministration> operations = administration;
        if (operations != null) return operations.apply(caller);
        throw new ProtocolException(
                ErrorCode.UNSUPPORTED, "this broker runs without administration; start it with `larchmq start`");
    }

    /** Returns false if too many requests are waiting. */
    boolean tryExecute(Runnable request) {
        try {
            workers.execute(request);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }
}
