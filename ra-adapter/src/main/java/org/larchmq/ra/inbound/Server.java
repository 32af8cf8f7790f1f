package org.larchmq.ra.inbound;

import jakarta.resource.spi.work.WorkManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.Timer;

/**
 * The services of the application server that activations use.
 *
 * @param timer        ends pauses; it is used for nothing that takes time
 * @param transactions null when the server has no registry
 */
public record Server(WorkManager threads, Timer timer, TransactionSynchronizationRegistry transactions) {}
