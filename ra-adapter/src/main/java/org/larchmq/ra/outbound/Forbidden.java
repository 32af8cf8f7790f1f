package org.larchmq.ra.outbound;

import jakarta.jms.IllegalStateException;

/** Calls that the Jakarta EE platform leaves to the server; an application gets an exception. */
final class Forbidden {
    static final String USE_A_BEAN = "use a message-driven bean";

    private Forbidden() {}

    /** @param instead what to do instead */
    static IllegalStateException call(String method, String instead) {
        return new IllegalStateException(
                method + " is not allowed in an application server (Jakarta EE platform, section 6.7); " + instead);
    }
}
