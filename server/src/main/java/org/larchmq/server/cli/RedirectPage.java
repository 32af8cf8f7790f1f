package org.larchmq.server.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.larchmq.server.security.PrivateFile;

/**
 * Takes a browser to an address that holds a secret. Every user of a machine can read the arguments of a process, so the browser
 * is given a file that only its owner can read. Each use replaces the file of the one before.
 */
record RedirectPage(Path file) {
    static RedirectPage ofThisUser() {
        return new RedirectPage(Path.of(System.getProperty("user.home"), ".cache", "larchmq", "console.html"));
    }

    /** Writes the page, and returns the command that opens it. */
    List<String> command(String opener, String address) throws IOException {
        String escaped = address.replace("&", "&amp;").replace("\"", "&quot;").replace("<", "&lt;");
        PrivateFile.write(file, """
                <!DOCTYPE html>
                <meta charset="utf-8">
                <meta http-equiv="refresh" content="0;url=%1$s">
                <title>LarchMQ</title>
                <a href="%1$s">Open the console</a>
                """.formatted(escaped));
        return List.of(opener, file.toAbsolutePath().toString());
    }
}
