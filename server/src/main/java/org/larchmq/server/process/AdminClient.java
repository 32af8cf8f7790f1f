package org.larchmq.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.operation.Operation;
import org.larchmq.server.operation.Operations;
import org.larchmq.server.operation.ShardFields;
import org.larchmq.tls.CurrentTls;
import org.larchmq.tls.TlsException;
import org.larchmq.tls.TlsFiles;

/**
 * Calls the HTTP API of a broker. It uses HttpURLConnection, since the JDK's newer client takes longer to load than a whole
 * command should.
 *
 * @param url   scheme, host, port, and the path of a proxy if there is one
 * @param tls   whom to trust and what to show, for https
 * @param token empty before a login
 * @param shard restricts the calls that can be restricted to one shard; empty for none
 */
public record AdminClient(String url, TlsFiles tls, String token, String shard) {
    private static final int CONNECT_MILLIS = 4_000;
    private static final int ANSWER_MILLIS = 35_000;
    private static final int LOGOUT_MILLIS = 2_000;
    /** Leaves room for the other headers within what the broker reads. */
    private static final int MAX_QUERY_CHARS = 15_500;

    private static final int MOST_ANSWER_BYTES = 64 << 20;

    public AdminClient(String url, TlsFiles tls, String token) {
        this(url, tls, token, "");
    }

    public AdminClient onShard(String name) {
        return new AdminClient(url, tls, token, name);
    }

    /** A client of the broker that runs on a data directory, as the owner of that directory. */
    public static AdminClient of(RunningBroker broker) {
        return new AdminClient(broker.adminUrl(), TlsFiles.of(null, null, null), broker.secret());
    }

    /** Returns a client that has logged in; with an empty user, by its certificate. */
    public AdminClient logIn(String user, String password) throws IOException {
        return logIn(Map.of("user", user, "password", password));
    }

    private AdminClient logIn(Map<String, String> credentials) throws IOException {
        // Without the old token, the request is not streamed, and the JDK keeps the body of a refusal.
        AdminClient anonymous = new AdminClient(url, tls, "");
        return new AdminClient(url, tls, (String)
                anonymous.exchange("POST", Operation.API + "login", credentials).get("token"));
    }

    /** Returns a client that has exchanged an OpenID Connect access token for a token of the broker. */
    public AdminClient logInWithAccessToken(String accessToken) throws IOException {
        return logIn(Map.of("accessToken", accessToken));
    }

    /** Returns the public settings of interactive logins. Brokers up to release 0.3 have none. */
    public Map<String, Object> loginOptions() throws IOException {
        try {
            return exchange("GET", Operation.API + "login/options", Map.of());
        } catch (AdminException e) {
            if (e.error() == AdminError.NOT_FOUND) return Map.of();
            throw e;
        }
    }

    /** Ends the token. Waits only briefly for the broker, since the token also ends by itself. */
    public void logOut() throws IOException {
        exchange("POST", Operation.API + "logout", Map.of(), LOGOUT_MILLIS);
    }

    /**
     * Calls an operation.
     *
     * @throws AdminException   when the broker refuses it
     * @throws ConnectException when nothing listens there
     */
    public Map<String, Object> call(String operation, Map<String, ?> arguments) throws IOException {
        Operation known = Operations.named(operation);
        Map<String, Object> all = new LinkedHashMap<>(arguments);
        if (!shard.isEmpty() && known.scope().takesShard()) all.putIfAbsent(ShardFields.SHARD, shard);
        return exchange(known.method(), known.path(), all);
    }

    private Map<String, Object> exchange(String method, String path, Map<String, ?> arguments) throws IOException {
        return exchange(method, path, arguments, ANSWER_MILLIS);
    }

    private Map<String, Object> exchange(String method, String path, Map<String, ?> arguments, int waitMillis)
            throws IOException {
        try {
            if (method.equals("GET")) return answer(open(path + query(arguments), waitMillis));
            return answer(post(open(path, waitMillis), arguments));
        } catch (ConnectException e) {
            throw new ConnectException(
                    "nothing is listening at " + url + ". Remedy: start the broker, or correct the address");
        } catch (UnknownHostException e) {
            throw new IOException("the host of " + url + " cannot be resolved. Remedy: correct the address", e);
        } catch (SocketTimeoutException e) {
            throw new IOException(
                    url + " did not answer in time. Remedy: check the state before you repeat a change", e);
        } catch (SocketException e) {
            throw new IOException(
                    "the connection to " + url + " failed before an answer: " + e.getMessage()
                            + ". Remedy: check that this is the admin.port of a broker, and check the state before you repeat a change",
                    e);
        } catch (SSLException e) {
            throw new IOException("TLS with " + url + " failed: " + explain(e), e);
        } catch (TlsException e) {
            throw new IOException(e.getMessage(), e);
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(
                    url + " did not respond like the LarchMQ admin API. Remedy: name the admin.port of a running"
                            + " broker, usually 5681",
                    e);
        }
    }

    private static String explain(SSLException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException)
                return "the broker's certificate has expired. Remedy: replace its tls.certificate, which needs no restart";
            if (cause instanceof CertificateNotYetValidException)
                return "the broker's certificate is not valid yet. Remedy: check the clocks of both machines";
        }
        return failure.getMessage()
                + ". Remedy: check the host name and --trust, or write http:// for a port without TLS";
    }

    private static String query(Map<String, ?> arguments) {
        StringJoiner query = new StringJoiner("&", "?", "");
        arguments.forEach((name, value) -> query.add(name + "=" + URLEncoder.encode(value.toString(), UTF_8)));
        if (query.length() <= MAX_QUERY_CHARS) return query.toString();
        throw AdminError.BAD_REQUEST.because(
                "the arguments exceed the limit of " + MAX_QUERY_CHARS + " characters in a URL",
                "shorten the selector or search text");
    }

    private HttpURLConnection open(String path, int waitMillis) throws IOException, TlsException {
        var connection = (HttpURLConnection) URI.create(url + path).toURL().openConnection();
        if (connection instanceof HttpsURLConnection secure)
            secure.setSSLSocketFactory(new CurrentTls(tls).read().context().getSocketFactory());
        connection.setConnectTimeout(Math.min(CONNECT_MILLIS, waitMillis));
        connection.setReadTimeout(waitMillis);
        connection.setInstanceFollowRedirects(false);
        if (!token.isEmpty()) connection.setRequestProperty("Authorization", "Bearer " + token);
        return connection;
    }

    private HttpURLConnection post(HttpURLConnection connection, Map<String, ?> arguments) throws IOException {
        byte[] body = Json.text(arguments).getBytes(UTF_8);
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/json");
        // streaming keeps the JDK from silently repeating a change whose answer was lost
        if (!token.isEmpty()) connection.setFixedLengthStreamingMode(body.length);
        try (OutputStream out = connection.getOutputStream()) {
            out.write(body);
        }
        return connection;
    }

    private static Map<String, Object> answer(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        try (InputStream in = status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
            if (in == null && status == 401)
                throw AdminError.UNAUTHENTICATED.because("the login has expired", "log in again");
            Map<String, Object> answer = Json.readObject(in == null ? new byte[0] : in.readNBytes(MOST_ANSWER_BYTES));
            if (status == 200) return answer;
            if (answer.containsKey("remedy")) throw AdminException.read(answer);
            throw new IOException("status " + status);
        }
    }

    /** Never shows the token. */
    @Override
    public String toString() {
        return url;
    }
}
