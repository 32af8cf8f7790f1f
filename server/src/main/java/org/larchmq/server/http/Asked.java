package org.larchmq.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.UrlEncoded;
import org.larchmq.broker.access.Caller;
import org.larchmq.server.json.InputLimits;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;

/** Reads the parts of an HTTP request. Each method throws an {@link AdminException} for what is malformed. */
record Asked(Request request) {
    /** Where the request comes from. Headers of proxies are not believed. */
    Caller stranger() {
        return new Caller("", Request.getRemoteAddr(request), isEncrypted() ? "https" : "http", false);
    }

    /** Asks the connection: a request line can claim any scheme. */
    boolean isEncrypted() {
        return tls() != null;
    }

    private EndPoint.SslSessionData tls() {
        return request.getConnectionMetaData().getConnection().getEndPoint().getSslSessionData();
    }

    List<X509Certificate> certificates() {
        return Optional.ofNullable(tls())
                .map(EndPoint.SslSessionData::peerCertificates)
                .map(chain -> List.of(chain))
                .orElse(List.of());
    }

    String header(String name) {
        return Objects.requireNonNullElse(request.getHeaders().get(name), "");
    }

    /** What follows a scheme in the Authorization header; empty when it has another one. */
    String credentials(String scheme) {
        String[] words = header("Authorization").split(" +", 2);
        return words.length == 2 && words[0].equalsIgnoreCase(scheme) ? words[1] : "";
    }

    Map<String, Object> query() {
        String query = Objects.requireNonNullElse(request.getHttpURI().getQuery(), "");
        Map<String, Object> values = new LinkedHashMap<>();
        try {
            UrlEncoded.decodeTo(
                    query,
                    (name, value) -> {
                        if (values.put(name, value) == null) return;
                        throw AdminError.BAD_REQUEST.because(
                                "the parameter '" + name + "' is given twice", "give it once");
                    },
                    UTF_8);
        } catch (IllegalArgumentException e) {
            throw AdminError.BAD_REQUEST.because(
                    "the query is not percent-encoded UTF-8", "encode it, for example % as %25");
        }
        return values;
    }

    Map<String, Object> body(int mostBytes) throws IOException {
        // ignoring ?dryRun=true would be fatal
        if (!query().isEmpty())
            throw AdminError.BAD_REQUEST.because(
                    "a POST request accepts no query parameters", "put them into a JSON object in the body");
        byte[] body = request.getLength() > mostBytes
                ? null
                : Request.asInputStream(request).readNBytes(mostBytes + 1);
        if (body == null || body.length > mostBytes)
            throw AdminError.TOO_LARGE.because(
                    "the body has more than " + mostBytes + " bytes", "send large messages with a JMS client");
        try {
            return body.length == 0 ? Map.of() : Json.readObject(body);
        } catch (InputLimits.ExceededException e) {
            throw AdminException.of(e);
        } catch (IllegalArgumentException e) {
            throw AdminError.BAD_REQUEST.because(
                    "the body is not a JSON object: " + e.getMessage(),
                    "send one such as {\"destination\": \"orders\"}");
        }
    }
}
