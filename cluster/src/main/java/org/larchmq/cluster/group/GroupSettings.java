package org.larchmq.cluster.group;

import org.larchmq.tls.Password;

/**
 * What JGroups is told.
 *
 * @param port      where it listens; 0 for any free one
 * @param discovery {@code seeds}, {@code dns:NAME}, or a JDBC URL
 * @param user      of the database; empty for none
 * @param password  of that user
 */
public record GroupSettings(int port, String discovery, String user, Password password) {
    static final String SEEDS = "seeds", DNS = "dns:";
    public static final GroupSettings DEFAULT = new GroupSettings(0, SEEDS, "", Password.NONE);

    public GroupSettings {
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("cluster.groupPort must be from 0 to 65535, is " + port);
        }
        if (!discovery.matches("seeds|dns:\\S+|jdbc:.+")) {
            throw new IllegalArgumentException(
                    "cluster.discovery must be seeds, dns:NAME or a JDBC URL; it is '" + discovery + "'");
        }
        if (discovery.startsWith(DNS) && port == 0) {
            throw new IllegalArgumentException(
                    "cluster.groupPort must be the same on all brokers that DNS names, and is 0");
        }
    }

    /** Whether other brokers are found without seeds. */
    public boolean findsOthers() {
        return !discovery.equals(SEEDS);
    }

    /** Returns a text with the JDBC URL cut after its driver, since the rest may have a password. */
    String withoutUrl(String text) {
        return text.replace(discovery, discovery.replaceFirst("^(jdbc:\\w*:?).*", "$1..."));
    }
}
