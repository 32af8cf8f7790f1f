/**
 * Serves RocketMQ's clients. {@code grpc} and {@code remoting} implement the two wire protocols; both map RocketMQ's model to
 * the session API through {@code client}, and convert messages with {@code message}.
 */
package org.larchmq.protocol.rocketmq;
