package org.larchmq.cluster.link;

/**
 * The program that a broker runs.
 *
 * @param featureLevel the highest level of log entries that the program can read
 */
public record Release(String version, int featureLevel) {}
