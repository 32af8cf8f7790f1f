package org.larchmq.server.output;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Sends the log to {@link LogAppender}; logback finds this class as a service. Configured in Java because reading
 * logback's XML loads about 600 classes more, at every start. An operator can still give a file of his own with
 * {@code -Dlogback.configurationFile=FILE}.
 */
public final class LogConfigurator extends ContextAwareBase implements Configurator {
    private static final String LEVEL_VARIABLE = "LARCHMQ_LOG_LEVEL";
    static final String FORMAT_VARIABLE = "LARCHMQ_LOG_FORMAT";

    /** Describes the values of the log's variables that have no effect. */
    public static List<String> problems(Map<String, String> environment) {
        List<String> problems = new ArrayList<>();
        String level = environment.getOrDefault(LEVEL_VARIABLE, "");
        if (!level.isEmpty() && Level.toLevel(level, null) == null)
            problems.add(
                    LEVEL_VARIABLE + " is '" + level + "', so INFO applies. Remedy: use DEBUG, INFO, WARN or ERROR");
        String format = environment.getOrDefault(FORMAT_VARIABLE, "");
        if (!format.matches("(?i)|json|text"))
            problems.add(FORMAT_VARIABLE + " is '" + format + "', so text is written. Remedy: use json or text");
        return problems;
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null)
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        LogAppender appender = new LogAppender();
        appender.setContext(context);
        appender.setName("STDERR");
        appender.start();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.toLevel(System.getenv(LEVEL_VARIABLE), Level.INFO));
        root.addAppender(appender);
        // JGroups reports each message to a broker that is away; the cluster says what matters of that
        if (!root.isDebugEnabled()) {
            context.getLogger("org.jgroups").setLevel(Level.OFF);
            context.getLogger("org.larchmq.cluster.group").setLevel(Level.OFF); // its protocols that are extended there
            context.getLogger("org.larchmq.cluster.group.Group").setLevel(root.getLevel());
        }
        context.getLogger("org.eclipse.jetty").setLevel(Level.ERROR); // strangers can cause its warnings at will
        // a host without a network interface gets a random machine ID, which nothing depends on
        context.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
