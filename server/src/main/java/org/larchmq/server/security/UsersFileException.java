package org.larchmq.server.security;

/** The file of users cannot be used. The message names the file and the remedy. */
public final class UsersFileException extends IllegalStateException {
    UsersFileException(String message) {
        super(message);
    }

    UsersFileException(String message, Throwable cause) {
        super(message, cause);
    }
}
