package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class AddressAliasesTest {
    private static final List<String> TAKEN = List.of("127.0.0.1:1");

    private final Queue<Consumer<InetSocketAddress>> lookups = new ArrayDeque<>();
    private final Queue<Runnable> expiries = new ArrayDeque<>();
    private final AddressAliases aliases = new AddressAliases((name, then) -> lookups.add(then), expiries::add);

    @Test
    void literalsAreComparedWithoutALookup() {
        assertThat(aliases.conflictAmong(List.of("[::1]:1", "[0:0:0:0:0:0:0:1]:1")))
                .isPresent();
        assertThat(aliases.conflictAmong(List.of("[::1]:1", "[::1]:2"))).isEmpty();
        assertThat(lookups).isEmpty();
    }

    @Test
    void aSilentNameServerIsAskedOnceAndAnUnknownNameIsComparedAsText() {
        assertThat(aliases.lookUp("a:1", TAKEN)).isFalse();
        assertThat(aliases.lookUp("a:1", TAKEN)).isFalse();
        assertThat(lookups).hasSize(1);

        lookups.remove().accept(InetSocketAddress.createUnresolved("a", 1));
        assertThat(aliases.lookUp("a:1", TAKEN)).isTrue();
        assertThat(aliases.conflict("a:1", TAKEN)).isEmpty();
        assertThat(aliases.conflict("a:1", List.of("A:1"))).isPresent();
    }

    @Test
    void aNameIsRefreshedWhileItIsUsedAndThenForgotten() {
        aliases.lookUp("a:1", TAKEN);
        lookups.remove().accept(new InetSocketAddress("127.0.0.1", 1));
        expiries.remove().run();
        assertThat(aliases.conflict("a:1", TAKEN).orElseThrow().problem()).contains("a:1", "127.0.0.1:1");

        var moved = new InetSocketAddress("127.0.0.2", 1);
        lookups.remove().accept(moved);
        assertThat(aliases.conflict("a:1", TAKEN)).isEmpty();

        expiries.remove().run();
        lookups.remove().accept(moved);
        expiries.remove().run();
        assertThat(lookups).isEmpty();
        assertThat(aliases.lookUp("a:1", TAKEN)).isFalse();
    }
}
