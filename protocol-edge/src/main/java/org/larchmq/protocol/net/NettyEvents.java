package org.larchmq.protocol.net;

import io.netty.util.internal.PlatformDependent;

/**
 * Turns off Netty's events for Java Flight Recorder, unless {@code -Dio.netty.jfr.enabled} says something. To load the
 * recorder for the first buffer takes about as long as the rest of a first connection.
 */
public final class NettyEvents {
    private static final String SWITCH = "io.netty.jfr.enabled";

    private NettyEvents() {}

    /** To be called before anything else of Netty; has no effect when the application has used Netty before. */
    public static synchronized void turnOff() {
        if (System.getProperty(SWITCH) != null) return;
        System.setProperty(SWITCH, "false");
        try {
            PlatformDependent.isWindows(); // initializes the class, which reads the property; exists in Netty 4.1 too
        } finally {
            System.clearProperty(SWITCH);
        }
    }
}
