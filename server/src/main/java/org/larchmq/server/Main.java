package org.larchmq.server;

import java.util.Locale;
import java.util.Optional;
import org.larchmq.server.cli.ExitCodes;
import org.larchmq.server.cli.LarchCommand;
import org.larchmq.server.output.LogAppender;
import org.larchmq.server.process.MissingJar;

/** The program behind {@code bin/larchmq}. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        // what scripts read and operators search for has the same digits everywhere
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        int exitCode;
        try {
            var commandLine = LarchCommand.commandLine(arguments);
            exitCode = commandLine.execute(arguments);
            if (LarchCommand.mayHaveLogged(commandLine)) LogAppender.closeLog();
        } catch (Error e) { // threads that are left would keep a process alive that does nothing
            exitCode = report(e);
        }
        System.exit(exitCode);
    }

    /** Returns the exit code. */
    private static int report(Error failure) {
        Optional<String> missing = MissingJar.explain(failure);
        String remedy = failure instanceof OutOfMemoryError
                ? ". Remedy: raise -Xmx, in LARCHMQ_JAVA_OPTS for a broker and in JDK_JAVA_OPTIONS for other commands"
                : "";
        System.err.println("larchmq: " + missing.orElse("unexpected " + failure + remedy));
        try {
            LogAppender.closeLog();
        } catch (LinkageError e) {
            // without the jars of the log there is no log to close
        }
        return missing.isPresent() ? ExitCodes.FAILED : ExitCodes.BROKER_FAILED;
    }
}
