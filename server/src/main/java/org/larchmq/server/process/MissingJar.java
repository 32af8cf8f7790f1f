package org.larchmq.server.process;

import java.util.Optional;

/** Explains the failures of an incomplete installation. Uses the JDK only, since any other jar may be the missing one. */
public final class MissingJar {
    private MissingJar() {}

    /** Returns a sentence with its remedy when a missing class has caused the failure. */
    public static Optional<String> explain(Throwable failure) {
        for (Throwable e = failure; e != null; e = e.getCause()) {
            String name = e.getMessage();
            // the same error with a sentence for a message is about a class that is there and could not be initialized
            if (!(e instanceof NoClassDefFoundError) || name == null || name.contains(" ")) continue;
            return Optional.of("the class " + name.replace('/', '.') + " is in none of the jars in lib/."
                    + " Remedy: unpack the distribution again, and keep all of its lib/");
        }
        return Optional.empty();
    }
}
