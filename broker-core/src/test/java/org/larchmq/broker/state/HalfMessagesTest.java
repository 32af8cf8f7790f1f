package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.HalfEntry;
import org.larchmq.broker.journal.HalfEntry.DecidedBy;
import org.larchmq.broker.journal.HalfEntry.Decision;
import org.larchmq.broker.journal.HalfEntry.HalfChecked;
import org.larchmq.broker.journal.HalfEntry.HalfDecided;
import org.larchmq.broker.journal.HalfEntry.HalfOutcome;
import org.larchmq.broker.journal.HalfEntry.HalfPlace;
import org.larchmq.broker.journal.HalfEntry.HalfStored;
import org.larchmq.broker.journal.HalfTerms;
import org.larchmq.broker.state.HalfMessages.Half;
import org.larchmq.broker.state.HalfMessages.StoredHalf;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;

/** What is known of halves that wait, against a model, and that none of them is ever lost or found twice. */
class HalfMessagesTest {
    private static final long PRODUCER = message(1, 0).producerId();

    private final TestState shard = new TestState();
    private final HalfMessages halves = shard.state.halves();
    private final Destination orders = shard.queue("orders");

    private static MessageRef message(long sequence, long deliveryTime) {
        return TestState.message(sequence, 4, MessageLayout.FLAG_PERSISTENT, 0, deliveryTime);
    }

    private void store(long first, int count, long checkAt) {
        HalfTerms terms = new HalfTerms(0, count, 1, 0, checkAt, "shop", "alice");
        for (int i = 0; i < count; i++) store(terms.at(i), message(first + i, 0));
    }

    private long store(HalfTerms terms, MessageRef message) {
        return shard.apply(new HalfStored(orders.id(), HalfEntry.NEW, null, terms, message));
    }

    private void decide(long first, HalfOutcome outcome) {
        Half half = halves.find(PRODUCER, first);
        Decision decision = new Decision(half.owner(), outcome, DecidedBy.SENDER, 5);
        List<HalfPlace> places =
                outcome == HalfOutcome.ROLLED_BACK ? List.of() : halves.placesOf(half, destination -> destination);
        shard.apply(new HalfDecided(PRODUCER, first, decision, places));
    }

    private List<Long> waiting() {
        return TestState.waiting(orders.onlySubscription(), 4);
    }

    /** A client chooses the numbers of its messages, as here, where they differ in the highest bits only. */
    @Test
    void everyHalfIsFoundWhateverNumbersItsSenderChooses() {
        for (long i = 0; i < 500; i++) store(i << 52, 1, i);
        for (long i = 0; i < 500; i++)
            assertThat(halves.find(PRODUCER, i << 52)).isNotNull();
        for (long i = 0; i < 500; i++) decide(i << 52, HalfOutcome.COMMITTED);
        assertThat(waiting()).hasSize(500);
        assertThat(halves.size()).isZero();
    }

    /** First number of a half: how many messages, and when somebody is asked. */
    private record Known(int count, int checks, long checkAt) {}

    @Test
    void theNextHalfToAskAboutIsThatOfAModel() {
        for (long seed = 1; seed <= 10; seed++) {
            Random random = new Random(seed);
            TreeMap<Long, Known> model = new TreeMap<>();
            for (long step = 0; step < 600; step++) {
                long first = (seed << 32) + step * 4;
                Long some = model.isEmpty() ? null : model.ceilingKey(first - random.nextInt(200) * 4L);
                int dice = random.nextInt(10);
                if (dice < 4) {
                    Known half = new Known(1 + random.nextInt(4), 0, random.nextInt(1000) * 1000L + step);
                    store(first, half.count, half.checkAt);
                    model.put(first, half);
                } else if (some != null && dice < 6) {
                    decide(some, random.nextBoolean() ? HalfOutcome.COMMITTED : HalfOutcome.ROLLED_BACK);
                    model.remove(some);
                } else if (some != null && dice < 8) {
                    Known before = model.get(some);
                    Known later = new Known(before.count, before.checks + 1, before.checkAt + 777_000);
                    shard.apply(new HalfChecked(PRODUCER, some, later.checks, later.checkAt));
                    model.put(some, later);
                }
                assertThat(halves.size()).as("seed %d", seed).isEqualTo(model.size());
                long due =
                        model.values().stream().mapToLong(Known::checkAt).min().orElse(Long.MAX_VALUE);
                assertThat(halves.nextDueMillis()).as("seed %d", seed).isEqualTo(due);
            }
            model.forEach((first, known) -> {
                Half half = halves.find(PRODUCER, first);
                assertThat(new Known(half.count(), half.checks(), half.checkAtMillis()))
                        .isEqualTo(known);
                assertThat(halves.isWhole(half)).isTrue();
                assertThat(halves.messagesOf(half)).hasSize(known.count);
            });
            model.keySet().forEach(first -> decide(first, HalfOutcome.ROLLED_BACK));
        }
        assertThat(StateText.difference(StateText.of(shard.state), StateText.of(shard.replayed())))
                .isEmpty();
    }

    @Test
    void onlyTheFirstMessageStandsForItsHalf() {
        store(10, 3, 99);
        assertThat(halves.find(PRODUCER, 10)).isNotNull();
        assertThat(halves.find(PRODUCER, 11)).isNull();
        assertThat(halves.due(98)).isNull();
        assertThat(halves.due(99).sequence()).isEqualTo(10);
    }

    @Test
    void numbersAreTakenByOtherHalvesAndNotByOnesOwn() {
        store(10, 3, 99);
        assertThat(halves.areTaken(PRODUCER, 10, 3)).as("the same half again").isFalse();
        assertThat(halves.areTaken(PRODUCER, 10, 2)).isTrue();
        assertThat(halves.areTaken(PRODUCER, 8, 3)).isTrue();
        assertThat(halves.areTaken(PRODUCER, 12, 1)).isTrue();
        assertThat(halves.areTaken(PRODUCER, 13, 3)).isFalse();
        assertThat(halves.areTaken(PRODUCER, 7, 3)).isFalse();
        assertThat(halves.areTaken(PRODUCER + 1, 10, 2)).isFalse();
    }

    @Test
    void aDestinationIsInUseWhileAHalfHasAMessageForIt() {
        assertThat(halves.haveMessagesFor(orders.id())).isFalse();
        store(1, 2, 9);
        store(5, 1, 9);
        decide(1, HalfOutcome.ROLLED_BACK);
        assertThat(halves.haveMessagesFor(orders.id())).isTrue();
        decide(5, HalfOutcome.COMMITTED);
        assertThat(halves.haveMessagesFor(orders.id())).isFalse();
    }

    @Test
    void theMessagesOfACommittedHalfGoToTheirQueueInOrderAndTheDelayedOnesToTheSchedule() {
        HalfTerms terms = new HalfTerms(0, 3, 1, 0, 9, "shop", "alice");
        store(terms, message(1, 0));
        store(terms.at(1), message(2, 5_000));
        store(terms.at(2), message(3, 0));
        decide(1, HalfOutcome.COMMITTED);
        assertThat(waiting()).containsExactly(0L, 1L);
        assertThat(shard.state.schedule().find(PRODUCER, 2).dueMillis()).isEqualTo(5_000);
        assertThat(halves.decision(PRODUCER, 1).outcome()).isEqualTo(HalfOutcome.COMMITTED);
        assertThat(halves.decision(PRODUCER, 2)).isNull();
    }

    @Test
    void theLogIsNeededFromTheOldestMessageThatIsNotDecidedOrMoved() {
        long first = shard.logEnd();
        for (int i = 0; i < 3; i++) store(10 * i, 1, 9);
        assertThat(shard.state.oldestNeeded(shard.logEnd())).isEqualTo(first);
        decide(0, HalfOutcome.ROLLED_BACK);
        assertThat(shard.state.oldestNeeded(shard.logEnd())).isEqualTo(first + TestState.ENTRY_BYTES);
        store(10, 1, 9); // a copy at the end of the log
        assertThat(shard.state.oldestNeeded(shard.logEnd())).isEqualTo(first + 2 * TestState.ENTRY_BYTES);
        assertThat(halves.size()).isEqualTo(2);
    }

    @Test
    void messagesBeforeAPlaceInTheLogAreFoundInSteps() {
        for (int i = 0; i < 5_000; i++) store(i, 1, i);
        long place = shard.logEnd() - 1_000 * TestState.ENTRY_BYTES;
        List<StoredHalf> found = new ArrayList<>();
        for (List<StoredHalf> some = List.of(); some != null; some = halves.before(place, 100)) {
            assertThat(some).hasSizeLessThanOrEqualTo(100);
            found.addAll(some);
            some.forEach(each -> decide(each.sequence(), HalfOutcome.ROLLED_BACK));
        }
        assertThat(found).hasSize(4_000).allMatch(each -> each.physicalOffset() < place);
        assertThat(found).noneMatch(halves::contains);
        assertThat(halves.size()).isEqualTo(1_000);
    }

    /** The room of one that is decided is used again: no leak after millions of them, and small checkpoints. */
    @Test
    void halvesThatComeAndGoTakeNoRoom() {
        shard.checkpoint();
        for (int i = 0; i < 10_000; i++) {
            store(i, 1, 9);
            decide(i, HalfOutcome.ROLLED_BACK);
        }
        assertThat(shard.checkpoint().keySet()).noneMatch(key -> key.section().equals(HalfRows.SECTION));
        store(-1, 1, 9);
        assertThat(shard.checkpoint().keySet())
                .filteredOn(key -> key.section().equals(HalfRows.SECTION))
                .singleElement()
                .satisfies(key -> assertThat(key.id()).isZero());
        assertThat(shard.restored().halves().find(PRODUCER, -1)).isNotNull();
    }

    @Test
    void anOwnerIsAGroupTogetherWithAUser() {
        assertThat(halves.owner("shop", "alice")).isEqualTo(HalfTerms.owner("shop", "alice"));
        assertThat(halves.owner("shop", "bob")).isNotEqualTo(halves.owner("shop", "alice"));
        assertThat(halves.owner("sho", "palice")).isNotEqualTo(halves.owner("shop", "alice"));
        for (int i = 0; i < 3_000; i++) halves.owner("group " + i, "mallory"); // more than are remembered
        assertThat(halves.owner("shop", "alice")).isEqualTo(HalfTerms.owner("shop", "alice"));
    }

    @Test
    void aRollbackEndsAHalfWhoseFirstMessageIsInADeletedSegment() {
        store(new HalfTerms(2, 3, 1, 0, 9, "shop", "alice"), message(12, 0));

        long outcome = shard.apply(new HalfDecided(
                PRODUCER, 10, new Decision(1, HalfOutcome.ROLLED_BACK, DecidedBy.SENDER, 5), List.of()));

        assertThat(halves.haveMessagesFor(orders.id())).isFalse();
        assertThat(shard.state.oldestNeeded(shard.logEnd())).isEqualTo(outcome);
    }

    @Test
    void aHalfThatWasCutOffDoesNotTakeTheMessagesOfTheNextOne() {
        store(new HalfTerms(0, 2, 1, 0, 9, "shop", "alice"), message(10, 0));
        store(11, 2, 9);

        assertThat(halves.isWhole(halves.find(PRODUCER, 10))).isFalse();
        decide(10, HalfOutcome.ROLLED_BACK);
        decide(11, HalfOutcome.COMMITTED);

        assertThat(waiting()).hasSize(2);
    }

    /** A dead letter is settled in the lane of its own priority: in the wrong lane, that would be another message. */
    @Test
    void aMessageThatIsStoredAgainReplacesTheOneThatWasCutOff() {
        store(
                new HalfTerms(0, 2, 1, 0, 9, "shop", "alice"),
                TestState.message(10, 9, MessageLayout.FLAG_PERSISTENT, 0, 0));
        store(10, 2, 9);

        decide(10, HalfOutcome.COMMITTED);

        assertThat(waiting()).hasSize(2);
    }

    @Test
    void lookingAgainIsNothingForACheckpoint() {
        store(1, 1, 9);
        shard.checkpoint();
        halves.lookAgain(halves.find(PRODUCER, 1), 99);
        assertThat(shard.checkpoint().keySet()).noneMatch(key -> key.section().equals(HalfRows.SECTION));
    }
}
