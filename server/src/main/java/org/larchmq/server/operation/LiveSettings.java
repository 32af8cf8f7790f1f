package org.larchmq.server.operation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.larchmq.broker.session.Views.SettingView;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.server.config.ConfigException;
import org.larchmq.server.config.Configuration;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.Monitor;

/** The configuration that the broker runs with. It reads larchmq.yaml again on request, and never writes it. Any thread. */
public final class LiveSettings {
    private static final String APPLIED_SECTION = "checks.";

    private final Supplier<Configuration> reread;
    private final BrokerSettings broker;
    private final Monitor monitor;
    private final Map<String, SettingView> inForce;

    LiveSettings(Configuration atStart, Supplier<Configuration> reread, BrokerSettings broker, Monitor monitor) {
        this.reread = reread;
        this.broker = broker;
        this.monitor = monitor;
        this.inForce = byName(atStart);
    }

    private static Map<String, SettingView> byName(Configuration configuration) {
        Map<String, SettingView> all = new LinkedHashMap<>();
        Stream.concat(
                        configuration.values().stream()
                                .map(value -> new SettingView(
                                        value.key().name(),
                                        value.text(),
                                        value.origin().text())),
                        configuration.rules().stream()
                                .map(rule -> new SettingView(
                                        rule.pattern() + " " + rule.setting(),
                                        rule.text(),
                                        rule.origin().text())))
                .forEach(setting -> all.put(setting.name(), setting));
        return all;
    }

    synchronized List<SettingView> inForce() {
        return List.copyOf(inForce.values());
    }

    synchronized Outcome reload() {
        Configuration now = checked();
        monitor.thresholds(now.admin().checks());
        Map<String, SettingView> wanted = byName(now);
        Set<String> changed = new TreeSet<>(wanted.keySet());
        changed.addAll(inForce.keySet());
        changed.removeIf(name -> inForce.containsKey(name)
                && wanted.containsKey(name)
                && inForce.get(name).value().equals(wanted.get(name).value()));
        if (changed.isEmpty()) return Outcome.of("The configuration is valid, and nothing has changed");
        List<String> applied = changed.stream()
                .filter(name -> name.startsWith(APPLIED_SECTION))
                .toList();
        applied.forEach(name -> inForce.put(name, wanted.get(name)));
        applied.forEach(changed::remove);
        return Outcome.of("The configuration is valid"
                + (applied.isEmpty() ? "" : ". In force now: " + String.join(", ", applied))
                + (changed.isEmpty() ? "" : ". A restart is needed for: " + String.join(", ", changed)));
    }

    private Configuration checked() {
        try {
            Configuration now = reread.get();
            now.brokerSettings(broker.dataDirectory(), broker.authenticator());
            now.cluster(false);
            now.security(broker.dataDirectory());
            now.admin();
            return now;
        } catch (ConfigException e) {
            throw AdminError.CONFLICT.because(e.getMessage(), "correct the file and reload again; nothing was changed");
        }
    }
}
