package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.message.DestinationKind;

/** A walk over all destinations takes many turns of the loop, while destinations come and go. */
class InventoryTest {
    private final Inventory inventory = new Inventory();
    private final List<Destination> model = new ArrayList<>();
    private int lastId;

    private Destination add(DestinationKind kind) {
        Destination destination = new Destination(++lastId, kind, "d" + lastId);
        inventory.add(destination);
        model.add(destination);
        return destination;
    }

    private void change(Random random) {
        if (model.size() < 20 || random.nextBoolean()) {
            add(random.nextBoolean() ? DestinationKind.QUEUE : DestinationKind.TEMPORARY_QUEUE);
        } else {
            inventory.remove(model.remove(random.nextInt(model.size())));
        }
    }

    @Test
    void aWalkMeetsEachLastingDestinationOnce() {
        Random random = new Random(1);
        for (int walk = 0; walk < 50; walk++) {
            change(random);
            List<Destination> lasting = new ArrayList<>(model);
            List<Destination> met = new ArrayList<>();
            for (Iterator<Destination> each = inventory.iterator(); each.hasNext(); ) {
                Destination next = each.next();
                assertThat(next).as("walk %d", walk).isIn(model);
                met.add(next);
                if (random.nextInt(3) == 0) change(random);
            }
            lasting.retainAll(model);
            assertThat(met).as("walk %d", walk).doesNotHaveDuplicates();
            assertThat(met.containsAll(lasting)).as("walk %d", walk).isTrue();
            long temporaries =
                    model.stream().filter(each -> each.kind().isTemporary()).count();
            assertThat((long) inventory.temporaries()).as("walk %d", walk).isEqualTo(temporaries);
        }
    }

    /** Otherwise each temporary queue that ever was would cost memory, and time in each walk. */
    @Test
    void aSlotIsUsedAgain() {
        add(DestinationKind.QUEUE);
        inventory.remove(add(DestinationKind.TEMPORARY_QUEUE));
        assertThat(add(DestinationKind.TEMPORARY_QUEUE).slot()).isEqualTo(1);
    }

    @Test
    void trafficCountsAfterRecoveryAndOutlivesItsDestination() {
        Destination orders = add(DestinationKind.QUEUE);
        orders.count(Traffic.Event.IN, 100);
        inventory.beginCounting();
        orders.count(Traffic.Event.IN, 2);
        add(DestinationKind.QUEUE).count(Traffic.Event.IN, 3);
        assertThat(orders.counted(Traffic.Event.IN)).isEqualTo(2);
        inventory.remove(orders);
        assertThat(inventory.traffic().of(Traffic.Event.IN)).isEqualTo(5);
    }
}
