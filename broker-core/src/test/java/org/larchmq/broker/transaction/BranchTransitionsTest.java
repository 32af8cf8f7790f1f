package org.larchmq.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** What each request of a transaction manager is answered with in each state of a branch. */
class BranchTransitionsTest {
    private static final BranchId BRANCH = new BranchId(1, new byte[] {7}, new byte[0]);
    private static final List<String> REQUESTS =
            List.of("start", "join", "end", "prepare", "commitOnePhase", "commit", "rollback", "forget");

    private SimulatedBroker broker;
    private SimulatedClient client;
    private SimulatedClient operator;
    private int orders;
    private long transactionId;

    private void begin(String state) {
        broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
        client = broker.connect();
        operator = broker.connectAs(Authenticator.OPERATOR);
        orders = client.queue("orders");
        List<String> steps = switch (state) {
            case "none" -> List.of();
            case "worked for" -> List.of("start");
            case "open" -> List.of("start", "end");
            case "failed" -> List.of("start", "fail");
            case "prepared" -> List.of("start", "end", "prepare");
            case "committed by hand" -> List.of("start", "end", "prepare", "transactions commit");
            case "rolled back by hand" -> List.of("start", "end", "prepare", "transactions rollback");
            default -> throw new AssertionError(state);
        };
        for (String step : steps) assertThat(ask(step)).as(step).isEqualTo(ErrorCode.OK);
    }

    private ErrorCode ask(String request) {
        Reply reply = broker.answer(then -> {
            switch (request) {
                case "start" -> client.startBranch(BRANCH, false, ++transactionId, 0, then);
                case "join" -> client.startBranch(BRANCH, true, ++transactionId, 0, then);
                case "end", "fail" ->
                    client.endBranch(BRANCH, request.equals("fail"), List.of(orders), List.of(message()), then);
                case "prepare" -> client.prepareBranch(BRANCH, then);
                case "commitOnePhase" -> client.commitBranch(BRANCH, true, then);
                case "commit" -> client.commitBranch(BRANCH, false, then);
                case "rollback" -> client.rollbackBranch(BRANCH, then);
                case "forget" -> client.forgetBranch(BRANCH, then);
                default -> operator.admin(request + " " + BRANCH, then);
            }
        });
        return reply.code();
    }

    private static byte[] message() {
        return SimulatedClient.message(7, 1, new byte[1], true, 4, 0);
    }

    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, textBlock = """
            state,               start,     join,        end,      prepare,     one phase,   commit,    rollback,  forget
            none,                OK,        UNKNOWN,     UNKNOWN,  UNKNOWN,     UNKNOWN,     UNKNOWN,   UNKNOWN,   UNKNOWN
            worked for,          DUPLICATE, OK,          OK,       PROTOCOL,    PROTOCOL,    PROTOCOL,  OK,        PROTOCOL
            open,                DUPLICATE, OK,          PROTOCOL, OK,          OK,          PROTOCOL,  OK,        PROTOCOL
            failed,              DUPLICATE, ROLLED_BACK, PROTOCOL, ROLLED_BACK, ROLLED_BACK, PROTOCOL,  OK,        PROTOCOL
            prepared,            DUPLICATE, UNKNOWN,     UNKNOWN,  PROTOCOL,    PROTOCOL,    OK,        OK,        PROTOCOL
            committed by hand,   DUPLICATE, UNKNOWN,     UNKNOWN,  PROTOCOL,    HEURISTIC,   HEURISTIC, HEURISTIC, OK
            rolled back by hand, DUPLICATE, UNKNOWN,     UNKNOWN,  PROTOCOL,    HEURISTIC,   HEURISTIC, HEURISTIC, OK
            """)
    void eachRequestIsAnsweredByTheStateOfTheBranch(
            String state,
            String start,
            String join,
            String end,
            String prepare,
            String onePhase,
            String commit,
            String rollback,
            String forget) {
        List<String> answers = List.of(start, join, end, prepare, onePhase, commit, rollback, forget);
        for (int i = 0; i < answers.size(); i++) {
            begin(state);
            String expected = answers.get(i).equals("OK") ? "OK" : "XA_" + answers.get(i);
            assertThat(ask(REQUESTS.get(i)).name()).as(REQUESTS.get(i)).isEqualTo(expected);
        }
    }

    /** Nothing is left of it, and its id can be used again. */
    @ParameterizedTest
    @CsvSource({
        "worked for, rollback",
        "open, commitOnePhase",
        "open, rollback",
        "failed, rollback",
        "failed, prepare",
        "failed, commitOnePhase",
        "prepared, commit",
        "prepared, rollback",
        "committed by hand, forget",
        "rolled back by hand, forget"
    })
    void aBranchIsGoneAfterItsLastRequest(String state, String last) {
        begin(state);
        ask(last);
        assertThat(broker.used("branches of distributed transactions")).isZero();
        assertThat(broker.used("messages in open transactions")).isZero();
        // work that was under way keeps its transaction id until it ends
        if (state.equals("worked for")) assertThat(ask("end")).isEqualTo(ErrorCode.XA_UNKNOWN);
        assertThat(client.session.transactions().open()).isEmpty();
        assertThat(ask("start")).isEqualTo(ErrorCode.OK);
    }
}
