package org.larchmq.server.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.larchmq.broker.settings.BrokerSettings;

/**
 * Where administration listens, and when its checks fail.
 *
 * @param port       {@link #OFF} for none, 0 for any free one
 * @param mayDeviate whether any free port is taken when this one is in use
 */
public record AdminSettings(String host, int port, boolean mayDeviate, boolean tls, Thresholds checks) {
    public static final int OFF = -1;
    static final int USUAL_PORT = 5681;
    private static final long HIGHEST_THRESHOLD = 1_000_000_000_000L;

    private static final SettingKey HOST = new SettingKey(
            "admin.host",
            SettingType.TEXT,
            "",
            "127.0.0.1",
            "Bind address of the HTTP API, health checks, metrics and web console. A non-loopback address"
                    + " requires admin.tls, network.allowPlaintext or network.insecure.");
    private static final SettingKey PORT = new SettingKey(
            "admin.port",
            SettingType.TEXT,
            "5681 if network.port is 5680 and 5681 is free, otherwise any free port",
            SettingKey.AUTO,
            "Admin port; 0 picks a free port. off disables it, and with it most commands that query a"
                    + " running broker.");
    private static final SettingKey TLS = new SettingKey(
            "admin.tls",
            SettingType.SWITCH,
            "true if tls.certificate is set and admin.host is not a loopback address",
            SettingKey.AUTO,
            "Whether admin.port uses HTTPS, with tls.certificate.");
    private static final SettingKey MAX_DEAD_LETTERS = new SettingKey(
            "checks.deadLetters",
            SettingType.WHOLE_NUMBER,
            "",
            "0",
            "The dead-letters health check warns above this number of messages in a shard's dead-letter and"
                    + " expiry queues.");
    private static final SettingKey MAX_LAG = new SettingKey(
            "checks.lag",
            SettingType.WHOLE_NUMBER,
            "",
            "100000",
            "The lag health check warns when a queue or subscription has a larger backlog on one shard."
                    + " Dead-letter and expiry queues do not count.");
    private static final SettingKey MAX_AGE = new SettingKey(
            "checks.oldest",
            SettingType.DURATION,
            "",
            "1h",
            "The oldest health check warns when a message has waited longer. Dead-letter and expiry queues"
                    + " do not count, nor, by default, do absent MQTT clients.");
    private static final SettingKey NEEDS_BACKUP = new SettingKey(
            "checks.backup",
            SettingType.SWITCH,
            "",
            "false",
            "Whether the archive health check warns if no continuous backup has ever run beside this broker.");
    static final List<SettingKey> KEYS = List.of(HOST, PORT, TLS, MAX_DEAD_LETTERS, MAX_LAG, MAX_AGE, NEEDS_BACKUP);

    /** The highest values with which the checks pass. */
    public record Thresholds(long deadLetters, long lag, long oldestSeconds, boolean needsBackup) {
        public Thresholds(long deadLetters, long lag, long oldestSeconds) {
            this(deadLetters, lag, oldestSeconds, false);
        }
    }

    /** @throws IllegalArgumentException a sentence that begins with the name of a setting */
    static AdminSettings of(Function<SettingKey, Object> values) {
        String host = (String) values.apply(HOST);
        String portText = (String) values.apply(PORT);
        int port = port(portText, (Long) values.apply(SettingKeys.PORT));
        boolean isExposed = port != OFF && !isLoopback(host);
        boolean hasCertificate = !values.apply(SettingKeys.TLS_CERTIFICATE).equals(SettingKey.AUTO);
        boolean tls = values.apply(TLS) instanceof Boolean chosen ? chosen : isExposed && hasCertificate;
        if (tls && !hasCertificate)
            throw new IllegalArgumentException("admin.tls needs tls.certificate, and that is not set");
        boolean allowsPlaintext =
                (Boolean) values.apply(SettingKeys.INSECURE) || (Boolean) values.apply(SettingKeys.ALLOW_PLAINTEXT);
        if (isExposed && !tls && !allowsPlaintext) {
            throw new IllegalArgumentException(
                    "admin.host must be a loopback address unless there is TLS (tls.certificate and admin.tls)"
                            + " or network.allowPlaintext is true");
        }
        ToLongFunction<SettingKey> threshold = key -> {
            long value = (Long) values.apply(key);
            if (value >= 0 && value <= HIGHEST_THRESHOLD) return value;
            throw new IllegalArgumentException(key.name() + " must be from 0 to " + HIGHEST_THRESHOLD);
        };
        Thresholds checks = new Thresholds(
                threshold.applyAsLong(MAX_DEAD_LETTERS),
                threshold.applyAsLong(MAX_LAG),
                threshold.applyAsLong(MAX_AGE) / 1000,
                (Boolean) values.apply(NEEDS_BACKUP));
        return new AdminSettings(host, port, portText.equals(SettingKey.AUTO), tls, checks);
    }

    /** A broker on another port than the usual one probably has neighbours, whose ports it must not take. */
    private static int port(String text, long clientPort) {
        if (text.equals(SettingKey.AUTO)) return clientPort == BrokerSettings.Network.DEFAULT.port() ? USUAL_PORT : 0;
        if (text.matches("(?i)off|false|none")) return OFF; // YAML 1.1 tools rewrite "off" as false
        if (text.matches("\\d{1,5}") && Integer.parseInt(text) <= 65_535) return Integer.parseInt(text);
        throw new IllegalArgumentException("admin.port must be from 0 to 65535, off or auto");
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("admin.host must be an address of this machine", e);
        }
    }
}
