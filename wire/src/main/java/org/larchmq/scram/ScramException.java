package org.larchmq.scram;

/** The other side has broken the rules of the exchange. The message never quotes what it has sent. */
public final class ScramException extends Exception {
    ScramException(String message) {
        super(message);
    }
}
