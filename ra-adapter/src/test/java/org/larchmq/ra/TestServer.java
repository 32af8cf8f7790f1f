package org.larchmq.ra;

import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import jakarta.resource.spi.BootstrapContext;
import jakarta.resource.spi.XATerminator;
import jakarta.resource.spi.work.ExecutionContext;
import jakarta.resource.spi.work.Work;
import jakarta.resource.spi.work.WorkContext;
import jakarta.resource.spi.work.WorkException;
import jakarta.resource.spi.work.WorkListener;
import jakarta.resource.spi.work.WorkManager;
import jakarta.resource.spi.work.WorkRejectedException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.nio.file.Path;
import java.util.Timer;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** As much of an application server as a resource adapter sees: threads, and a transaction manager (Narayana). */
final class TestServer implements BootstrapContext, WorkManager, AutoCloseable {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger refusals = new AtomicInteger();
    private int unfinishedWorks; // guarded by this

    /** @param store where the transaction manager writes its log */
    static void configureTransactions(Path store) throws CoreEnvironmentBeanException {
        arjPropertyManager.getCoreEnvironmentBean().setNodeIdentifier("larchmq");
        for (String name : new String[] {null, "communicationStore", "stateStore"}) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, name)
                    .setObjectStoreDir(store.toString());
        }
    }

    static TransactionManager transactions() {
        return com.arjuna.ats.jta.TransactionManager.transactionManager();
    }

    /** Rolls back as a transaction manager does after a time-out, in a thread of its own. */
    static void reap(Transaction late) throws Exception {
        FutureTask<Void> reaper = new FutureTask<>(() -> {
            late.rollback();
            return null;
        });
        new Thread(reaper).start();
        reaper.get();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    // Threads.

    /** Has no thread for the next works. */
    void refuse(int works) {
        refusals.set(works);
    }

    boolean hasRefused() {
        return refusals.get() <= 0;
    }

    /** Waits until every work has ended. */
    synchronized void awaitIdle() throws InterruptedException {
        while (unfinishedWorks > 0) wait();
    }

    private synchronized void countWorks(int more) {
        unfinishedWorks += more;
        notifyAll();
    }

    @Override
    public void scheduleWork(Work work) throws WorkException {
        if (refusals.getAndDecrement() > 0) throw new WorkRejectedException("all threads are busy");
        countWorks(1);
        try {
            threads.execute(() -> {
                try {
                    work.run();
                    work.release(); // as WildFly does
                } finally {
                    countWorks(-1);
                }
            });
        } catch (RejectedExecutionException e) {
            countWorks(-1);
            throw new WorkRejectedException(e);
        }
    }

    @Override
    public void scheduleWork(Work work, long startTimeout, ExecutionContext context, WorkListener listener) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void doWork(Work work) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void doWork(Work work, long startTimeout, ExecutionContext context, WorkListener listener) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long startWork(Work work) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long startWork(Work work, long startTimeout, ExecutionContext context, WorkListener listener) {
        throw new UnsupportedOperationException();
    }

    // What a server offers.

    @Override
    public WorkManager getWorkManager() {
        return this;
    }

    @Override
    public XATerminator getXATerminator() {
        return null;
    }

    @Override
    public Timer createTimer() {
        return new Timer(true);
    }

    @Override
    public boolean isContextSupported(Class<? extends WorkContext> type) {
        return false;
    }

    @Override
    public TransactionSynchronizationRegistry getTransactionSynchronizationRegistry() {
        return new TransactionSynchronizationRegistryImple();
    }
}
