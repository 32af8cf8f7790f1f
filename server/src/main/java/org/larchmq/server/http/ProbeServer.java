package org.larchmq.server.http;

import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.jspecify.annotations.NullMarked;

/** Serves health checks and metrics as plain text, for a process that is not a broker. */
@NullMarked
public final class ProbeServer implements Closeable {
    private static final int MAX_THREADS = 8;

    private final Server server;
    private final ServerConnector connector;

    /** A response, whose status is 503 unless it is healthy. */
    public record Page(boolean isHealthy, String text) {}

    /** Starts to serve pages by their paths. */
    public ProbeServer(String host, int port, Map<String, Callable<Page>> pages) throws IOException {
        QueuedThreadPool threads = new QueuedThreadPool(MAX_THREADS, 2);
        threads.setName("larchmq-http");
        threads.setDaemon(true);
        server = new Server(threads, new ScheduledExecutorScheduler("larchmq-http-timer", true), null);
        connector = new ServerConnector(server, 1, 1, HttpServer.http());
        connector.setHost(host);
        connector.setPort(port);
        server.addConnector(connector);
        server.addBean(new NetworkConnectionLimit(HttpServer.MOST_CONNECTIONS, connector));
        server.setHandler(new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) throws Exception {
                var source = pages.get(Request.getPathInContext(request));
                if (source == null) return false;
                Page page = source.call();
                response.setStatus(page.isHealthy() ? HttpStatus.OK_200 : HttpStatus.SERVICE_UNAVAILABLE_503);
                response.getHeaders().put("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
                Content.Sink.write(response, true, page.text(), callback);
                return true;
            }
        });
        try {
            server.start();
        } catch (Exception e) {
            throw new IOException(
                    "cannot listen on " + host + ":" + port
                            + ". Remedy: choose a free port and an address of this machine",
                    e);
        }
    }

    public int port() {
        return connector.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        try {
            server.stop();
        } catch (Exception e) {
            throw new IOException("cannot stop the HTTP server", e);
        }
    }
}
