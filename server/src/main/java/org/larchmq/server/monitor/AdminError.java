package org.larchmq.server.monitor;

/** Why an administrative request was not done; docs/reference/errors.md explains each. */
public enum AdminError {
    BAD_REQUEST(400),
    UNAUTHENTICATED(401),
    FORBIDDEN(403),
    NOT_FOUND(404),
    WRONG_METHOD(405),
    IN_USE(409),
    CONFLICT(409),
    TOO_LARGE(413),
    TOO_MANY(429),
    INTERNAL(500),
    NOT_READY(503),
    NOT_LEADER(503),
    NO_ANSWER(504),
    NO_ROOM(507);

    private final int status;

    AdminError(int status) {
        this.status = status;
    }

    /** The HTTP status. */
    public int status() {
        return status;
    }

    /** @param what happened, and where. @param remedy what to do now */
    public AdminException because(String what, String remedy) {
        return new AdminException(this, what, remedy);
    }
}
