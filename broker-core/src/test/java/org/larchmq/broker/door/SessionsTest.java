package org.larchmq.broker.door;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.query.QueryFixture;
import org.larchmq.broker.session.Login;
import org.larchmq.broker.session.RecordingLink;
import org.larchmq.broker.session.Views.ConnectionView;
import org.larchmq.message.ErrorCode;

/** An administrator finds and closes connections. */
class SessionsTest extends QueryFixture {
    private final List<String> closed = new ArrayList<>();

    private OpenSession connect(String user) {
        RecordingLink link = new RecordingLink() {
            @Override
            public void close(ErrorCode code, String why) {
                closed.add(user + ": " + why);
            }
        };
        return (OpenSession) broker.shard.door().open(new Login(user, "", user, "simulated"), link);
    }

    @Test
    void onlyTheNamedConnectionIsClosedAndToldWhy() {
        connect("alice");
        connect("bob");
        long id = await(listings.connections("bob", "", 1)).items().get(0).id();
        await(changes.close(id, "maintenance"));
        assertThat(closed).containsExactly("bob: maintenance");
    }

    @Test
    void aStaleNumberDoesNotCloseALaterConnection() {
        OpenSession gone = connect("alice");
        gone.ended();
        connect("alice");
        assertRefused(changes.close(gone.client().number(), "late"), ErrorCode.CONSUMER_UNKNOWN);
        assertThat(closed).isEmpty();
    }

    @Test
    void pagingSkipsNobodyWhenListedConnectionsEnd() {
        List<OpenSession> listed = List.of(connect("user1"), connect("user2"));
        connect("user3");
        String next = await(listings.connections("user", "", 2)).next();
        listed.forEach(OpenSession::ended);
        connect("user0");
        assertThat(await(listings.connections("user", next, 2)).items())
                .extracting(ConnectionView::user)
                .containsExactly("user3", "user0");
    }
}
