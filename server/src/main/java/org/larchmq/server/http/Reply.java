package org.larchmq.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.Map;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;

/** An HTTP answer. */
record Reply(int status, byte[] body, Map<String, String> headers) {
    static Reply of(String contentType, byte[] body) {
        return new Reply(200, body, Map.of("Content-Type", contentType));
    }

    static Reply json(int status, Object value) {
        return new Reply(status, (Json.text(value) + "\n").getBytes(UTF_8), Map.of("Content-Type", "application/json"));
    }

    static Reply of(AdminException refusal) {
        Reply reply = json(refusal.error().status(), refusal.problem());
        return refusal.error() == AdminError.UNAUTHENTICATED ? reply.with("WWW-Authenticate", "Bearer") : reply;
    }

    Reply with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new Reply(status, body, more);
    }
}
