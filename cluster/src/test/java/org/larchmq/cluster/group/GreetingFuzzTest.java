package org.larchmq.cluster.group;

import com.code_intelligence.jazzer.junit.FuzzTest;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.View;
import org.jgroups.util.UUID;
import org.larchmq.cluster.link.Addresses;

class GreetingFuzzTest {
    @FuzzTest(maxDuration = "60s")
    void anyPayloadIsAnAddressOrIgnored(byte[] payload) {
        Address member = new UUID(1, 2);
        Sightings sightings = new Sightings(address -> {});
        sightings.viewAccepted(View.create(member, 1, member));
        sightings.receive(new BytesMessage(null, payload).setSrc(member));
        sightings.addresses().forEach(Addresses::parse);
    }
}
