/**
 * Copies a running RocketMQ into a broker through the admin API. The broker keeps the progress, so every pass resumes the last one.
 *
 * <p>Runs on one thread of a command. Start reading at {@link RocketMqImport}.
 */
package org.larchmq.server.transfer.rocketmq;
