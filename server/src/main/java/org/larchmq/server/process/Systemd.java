package org.larchmq.server.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports to a unit with {@code Type=notify}. Java has no Unix datagram sockets, so systemd's own tool sends the message. */
@NullMarked
final class Systemd {
    private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);
    private static final int TIMEOUT_SECONDS = 30;

    private Systemd() {}

    /** Does nothing unless a service manager waits for it. */
    static void notifyReady(String status) throws InterruptedException {
        if (System.getenv("NOTIFY_SOCKET") == null) return;
        try {
            Process notify = new ProcessBuilder("systemd-notify", "--ready", "--status=" + status)
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.INHERIT)
                    .start();
            try {
                if (!notify.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) warn("systemd-notify timed out");
                else if (notify.exitValue() != 0) warn("systemd-notify exited with " + notify.exitValue());
            } finally {
                notify.destroyForcibly();
            }
        } catch (IOException e) {
            warn(e.toString());
        }
    }

    private static void warn(String reason) {
        LOG.warn(
                "LMQ331 Cannot tell systemd that the broker is ready: {}. Remedy: install systemd-notify, or set Type=exec in the unit",
                reason);
    }
}
