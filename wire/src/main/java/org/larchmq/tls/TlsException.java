package org.larchmq.tls;

import java.io.IOException;

/** Says which file of certificates or keys cannot be used, why, and what to do. */
public final class TlsException extends IOException {
    public TlsException(String message, Throwable cause) {
        super(message, cause);
    }
}
