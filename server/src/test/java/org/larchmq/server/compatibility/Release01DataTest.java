package org.larchmq.server.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.server.compatibility.Fixtures.larchmq;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.server.AdministeredBroker.Ran;

/** Data directories of release 0.1, in format 1, convert with all their contents. */
class Release01DataTest {
    @TempDir
    Path data;

    @Test
    @Tag("slow")
    void directoryOfAKilledBrokerIsConvertedAndItsOriginalIsKept() throws Exception {
        assertConverts("0.1/killed");
    }

    @Test
    @Tag("slow")
    void directoryOfAStoppedBrokerIsConvertedAndItsOriginalIsKept() throws Exception {
        assertConverts("0.1/clean");
    }

    @ParameterizedTest
    @ValueSource(strings = {"start --port=0", "verify", "repair"})
    void otherCommandsLeaveItUntouchedAndNameTheUpgrade(String command) throws IOException {
        Fixtures.unpack("0.1/killed", data);

        Fixtures.assertRefusedUntouched(data, command, "larchmq upgrade --data");
    }

    private void assertConverts(String fixture) throws Exception {
        Map<Path, Integer> original = Fixtures.fingerprint(Fixtures.unpack(fixture, data));

        Ran upgrade = larchmq(data, "upgrade");

        assertThat(upgrade.exitCode()).as(upgrade.err()).isZero();
        assertThat(upgrade.out()).contains("6 durable subscriptions and 4 XA transactions");
        assertThat(larchmq(data, "upgrade").out()).contains("needs no conversion");
        assertThat(larchmq(data, "verify").exitCode()).isZero();
        try (var broker = Fixtures.start(data)) {
            Fixtures.assertContents(fixture, broker);
        }
        assertThat(Fixtures.fingerprint(data.resolve("format-1"))).isEqualTo(original);
    }
}
