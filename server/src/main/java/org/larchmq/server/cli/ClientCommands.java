package org.larchmq.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.jms.*;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.TextMessage;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import javax.naming.ConfigurationException;
import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.NameSyntax;
import org.larchmq.message.SpellingHints;
import org.larchmq.message.TextFiles;
import org.larchmq.server.json.InputLimits;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.Words;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code larchmq send} and {@code larchmq receive}: a JMS client like any other, for shells and for trying a connection out. */
final class ClientCommands {
    private static final String LOCAL_URL = "tcp://127.0.0.1:5680";

    private ClientCommands() {}

    static ConnectionFactory connectionFactory(String url) throws NamingException {
        return connectionFactory(url, Map.of());
    }

    static ConnectionFactory connectionFactory(String url, Map<String, String> options) throws NamingException {
        var environment = new Hashtable<>(Map.of(
                Context.INITIAL_CONTEXT_FACTORY,
                "org.larchmq.jms.LarchInitialContextFactory",
                Context.PROVIDER_URL,
                url,
                "connectionFactoryNames",
                "ConnectionFactory"));
        options.forEach((name, value) -> environment.put("connection.ConnectionFactory." + name, value));
        return (ConnectionFactory) new InitialContext(environment).lookup("ConnectionFactory");
    }

    private abstract static class Connected implements Callable<Integer> {
        @Spec
        CommandSpec spec;

        @Parameters(index = "0", paramLabel = "DESTINATION", description = "The name of a queue, or topic://NAME.")
        private String destination;

        @Option(
                names = "--url",
                paramLabel = "URL",
                description = "The broker's messaging URL. Default: " + LOCAL_URL + ", unless a context is current.")
        private String url;

        @Option(
                names = "--user",
                paramLabel = "USER",
                description = "User name. The password is prompted for, or read from LARCHMQ_PASSWORD.")
        private String user;

        @Option(
                names = "--token-file",
                paramLabel = "FILE",
                description = "A file with an OIDC access token, instead of --user.")
        private Path tokenFile;

        @Option(
                names = "--data",
                paramLabel = "DIR",
                description = "The broker's data directory, instead of --url and --user.")
        private Path directory;

        @Option(
                names = "--names",
                paramLabel = "SYNTAX",
                description = "The client option 'names': literal or activemq.")
        private String names;

        @Override
        public final Integer call() throws IOException, NamingException, JMSException {
            Address address = Address.parse(destination);
            SpellingHints.hintFor(destination)
                    .ifPresent(hint -> spec.commandLine().getErr().println("larchmq: warning: " + hint));
            try (JMSContext context = connect()) {
                return run(
                        context,
                        address.isTopic()
                                ? context.createTopic(address.toString())
                                : context.createQueue(address.toString()));
            } catch (JMSSecurityRuntimeException e) {
                // other shards are connected only on first use
                if (directory == null || !ErrorCode.AUTHENTICATION.text().equals(e.getErrorCode())) throw e;
                throw new CommandException(
                        ExitCodes.FAILED,
                        "a broker of " + address + " did not accept the owner of " + directory
                                + ": its leader has changed, the login has expired, or admin.port is off."
                                + " Remedy: try again, or give --url and --user",
                        e);
            }
        }

        private JMSContext connect() throws IOException, NamingException {
            if (directory != null && (url != null || user != null)) {
                throw new CommandException(
                        ExitCodes.USAGE,
                        "--data names a broker and logs in as its owner, so --url and --user would be ignored. Remedy:"
                                + " give either --data or those");
            }
            if (tokenFile != null && (directory != null || user != null)) {
                throw new CommandException(
                        ExitCodes.USAGE,
                        "--token-file, --user and --data each say who logs in. Remedy: give one of them");
            }
            Map<String, String> options = new HashMap<>(options());
            if (tokenFile != null) options.put("tokenFile", tokenFile.toString());
            if (directory != null) return OwnerConnection.open(directory, options, JMSContext.CLIENT_ACKNOWLEDGE);
            ConnectionFactory factory;
            try {
                factory = connectionFactory(urlOrDefault(), options);
            } catch (ConfigurationException e) {
                Throwable reason = Objects.requireNonNullElse(e.getRootCause(), e);
                throw new CommandException(ExitCodes.USAGE, "--url: " + reason.getMessage(), e);
            }
            if (user == null) return factory.createContext(JMSContext.CLIENT_ACKNOWLEDGE);
            return factory.createContext(user, Prompts.password(user), JMSContext.CLIENT_ACKNOWLEDGE);
        }

        private Map<String, String> options() {
            try {
                return names == null
                        ? Map.of()
                        : Map.of("names", NameSyntax.parse(names).text());
            } catch (IllegalArgumentException e) {
                throw new CommandException(ExitCodes.USAGE, "--names " + e.getMessage(), e);
            }
        }

        /** Other commands go to the current context, so the default would surprise with another broker. */
        private String urlOrDefault() throws IOException {
            if (url != null) return url;
            String context = Contexts.load().current();
            if (context.isEmpty()) return LOCAL_URL;
            throw new CommandException(
                    ExitCodes.USAGE,
                    "'" + spec.name() + "' is a JMS client, and the current context '" + context
                            + "' has only an address for administration. Remedy: give the broker's messaging address"
                            + " with --url, and --user or --token-file, or its directory with --data");
        }

        abstract int run(JMSContext context, Destination destination) throws IOException, JMSException;
    }

    @Command(name = "send", description = "Send text messages as a JMS client.", mixinStandardHelpOptions = true)
    static final class Send extends Connected {
        @Parameters(
                index = "1..*",
                paramLabel = "TEXT",
                description = "Message bodies. Default: one message per line of standard input.")
        private List<String> texts;

        @Option(names = "--properties", paramLabel = "NAME=VALUE", description = "A string property; may be repeated.")
        private Map<String, String> properties = new HashMap<>();

        @Override
        int run(JMSContext context, Destination destination) throws IOException {
            JMSProducer producer = context.createProducer();
            properties.forEach(producer::setProperty);
            long sent = 0;
            try {
                if (texts != null) {
                    for (; sent < texts.size(); sent++) producer.send(destination, texts.get((int) sent));
                } else {
                    BufferedReader lines = TextFiles.reader(System.in);
                    for (String line; (line = TextFiles.readLine(lines, InputLimits.MAX_LINE_BYTES)) != null; sent++)
                        producer.send(destination, line);
                }
            } catch (CharacterCodingException e) {
                throw new CommandException(
                        ExitCodes.USAGE,
                        "standard input is not UTF-8 text. Remedy: convert it, and send from line " + (sent + 1),
                        e);
            } catch (IOException e) {
                throw new CommandException(
                        ExitCodes.USAGE,
                        "cannot read line " + (sent + 1) + " of standard input: " + e.getMessage()
                                + ". Remedy: split it, or " + InputLimits.RAISE_HEAP,
                        e);
            } catch (JMSRuntimeException e) {
                if (!String.valueOf(e.getErrorCode()).endsWith("-OUTCOME_UNKNOWN")) throw e;
                throw new CommandException(
                        ExitCodes.UNFINISHED, "message " + (sent + 1) + " is not confirmed: " + e.getMessage(), e);
            } finally {
                spec.commandLine().getOut().println("Sent " + Words.count(sent, "message"));
            }
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "receive",
            description = "Consume messages as a JMS client, and print them. A body of bytes must be UTF-8 text.",
            mixinStandardHelpOptions = true)
    static final class Receive extends Connected {
        private static final Pattern BINARY = Pattern.compile("[\\p{Cc}&&[^\\t\\r\\n]]");

        @Option(names = "--count", paramLabel = "N", description = "Number of messages. Default: 1.")
        private String count = "1";

        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                description = "Timeout per message, in seconds or as a duration such as 2min. Default: 5.")
        private String timeout = "5";

        @Option(names = "--selector", paramLabel = "SELECTOR", description = "JMS message selector.")
        private String selector;

        /** A message is acknowledged only when it was printed. */
        @Override
        int run(JMSContext context, Destination destination) throws IOException, JMSException {
            int seconds = Numbers.seconds("--timeout", timeout);
            PrintWriter out = spec.commandLine().getOut();
            JMSConsumer consumer = context.createConsumer(destination, selector);
            for (int left = Numbers.atLeastOne("--count", count); left > 0; left--) {
                Message message = consumer.receive(1000L * seconds);
                if (message == null)
                    throw new IOException(
                            "no message arrived within " + seconds + " s. Remedy: raise --timeout, or lower --count");
                String body = textOf(message);
                if (body == null) throw notText(message, destination);
                out.println(System.console() == null ? body : Tables.printable(body));
                if (out.checkError() || System.out.checkError())
                    throw new IOException("standard output is closed; the last message was requeued");
                message.acknowledge();
            }
            return ExitCodes.OK;
        }

        /** Null unless the body is text. MQTT, STOMP and RocketMQ clients usually send their text as bytes. */
        private static String textOf(Message message) throws JMSException {
            if (message instanceof TextMessage text) return Objects.requireNonNullElse(text.getText(), "");
            if (!(message instanceof BytesMessage)) return null;
            byte[] bytes = Objects.requireNonNullElse(message.getBody(byte[].class), new byte[0]);
            try {
                String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
                return BINARY.matcher(text).find() ? null : text;
            } catch (CharacterCodingException e) {
                return null;
            }
        }

        private static IOException notText(Message message, Destination source) throws JMSException {
            String consequence = source instanceof Topic
                    ? ". Remedy: collect further messages with 'larchmq subscription create TOPIC NAME', list them with"
                            + " 'larchmq message browse topic://TOPIC --subscription NAME', and delete that subscription afterwards"
                    : ", and was requeued, which counts as a delivery attempt. Remedy: find its position with"
                            + " 'larchmq message browse', and save its body with 'larchmq message body'";
            return new IOException(message.getJMSMessageID() + " is not a text message" + consequence);
        }
    }
}
