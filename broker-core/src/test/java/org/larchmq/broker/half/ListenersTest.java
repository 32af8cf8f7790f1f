package org.larchmq.broker.half;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.Login;
import org.larchmq.broker.session.RecordingLink;
import org.larchmq.broker.session.ScheduleRequest.MessageId;

/** The members of a group are asked in turn, and none of them gets more questions than it can answer. */
class ListenersTest {
    private static final long SHOP = 1, BANK = 2;
    private static final int NOBODY = 0;

    private final Listeners listeners = new Listeners();
    private long asked;
    private int clients;

    private Client client() {
        return new Client(++clients, "", new Login("alice", "", "", "client " + clients), new RecordingLink());
    }

    private Client member(long... owners) {
        Client client = client();
        for (long owner : owners) assertThat(listeners.add(owner, client)).isTrue();
        return client;
    }

    private Client ask(long owner) {
        return listeners.ask(owner, NOBODY, new MessageId(7, ++asked));
    }

    @Test
    void theMembersOfAGroupAreAskedInTurn() {
        Client a = member(SHOP);
        Client b = member(SHOP, BANK);
        assertThat(List.of(ask(SHOP), ask(SHOP), ask(SHOP), ask(BANK), ask(BANK)))
                .containsExactly(a, b, a, b, b);
        assertThat(ask(3)).as("a group without members").isNull();
    }

    @Test
    void theSenderComesFirstWhenItListens() {
        member(SHOP);
        Client sender = member(SHOP);
        assertThat(listeners.ask(SHOP, (int) sender.number(), new MessageId(7, 1)))
                .isSameAs(sender);
        assertThat(listeners.ask(SHOP, 99, new MessageId(7, 2))).isNotSameAs(sender);
    }

    @Test
    void aClientHasSoManyOpenQuestionsAndNotMore() {
        Client only = member(SHOP, BANK);
        List<MessageId> questions = new ArrayList<>();
        while (ask(questions.size() % 2 == 0 ? SHOP : BANK) != null) questions.add(new MessageId(7, asked));
        assertThat(questions).hasSize(64);
        assertThat(listeners.answered(only, questions.get(5))).isTrue();
        assertThat(listeners.answered(only, questions.get(5)))
                .as("answered twice")
                .isFalse();
        assertThat(ask(SHOP)).isSameAs(only);
        assertThat(ask(SHOP)).isNull();
    }

    @Test
    void whatAClientHasNotAnsweredIsKnownWhenItGoes() {
        Client a = member(SHOP);
        ask(SHOP);
        ask(SHOP);
        listeners.answered(a, new MessageId(7, 1));
        assertThat(listeners.remove(a)).containsExactly(new MessageId(7, 2));
        assertThat(listeners.remove(a)).as("gone twice").isEmpty();
        assertThat(ask(SHOP)).isNull();
    }

    @Test
    void whoListensTwiceIsAskedOnceAndLeavesOnce() {
        Client a = member(SHOP, SHOP);
        Client b = member(SHOP);
        assertThat(List.of(ask(SHOP), ask(SHOP), ask(SHOP))).containsExactly(a, b, a);
        listeners.remove(SHOP, a);
        listeners.remove(SHOP, a);
        assertThat(List.of(ask(SHOP), ask(SHOP))).containsExactly(b, b);
        assertThat(listeners.answered(a, new MessageId(7, 1)))
                .as("it may still answer")
                .isTrue();
    }

    @Test
    void aClientAnswersForSoManyGroupsAndNotMore() {
        Client greedy = client();
        for (long owner = 0; owner < Listeners.MOST_GROUPS; owner++) listeners.add(owner, greedy);
        assertThat(listeners.add(-1, greedy)).isFalse();
        assertThat(listeners.add(5, greedy)).as("one that it has").isTrue();
        listeners.remove(5, greedy);
        assertThat(listeners.add(-1, greedy)).isTrue();
        assertThat(ask(5)).isNull();
    }

    @Test
    void aClientThatListensAnewHasNoOpenQuestions() {
        Client pooled = member(SHOP);
        while (ask(SHOP) != null) {}
        listeners.remove(SHOP, pooled);
        listeners.add(SHOP, pooled);
        assertThat(ask(SHOP)).isSameAs(pooled);
    }
}
