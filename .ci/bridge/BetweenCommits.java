import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.request.EventRequest;

/** A debugger that suspends a bridge's first route between its two commits, until standard input ends. */
public final class BetweenCommits {
    public static void main(String[] arguments) throws Exception {
        var connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(each -> each.name().equals("com.sun.jdi.SocketAttach"))
                .findFirst()
                .orElseThrow();
        var options = connector.defaultArguments();
        options.get("hostname").setValue("127.0.0.1");
        options.get("port").setValue(arguments[0]);
        VirtualMachine bridge = connector.attach(options);

        var source = bridge.classesByName("org.larchmq.server.bridge.Source").get(0);
        var breakpoint = bridge.eventRequestManager()
                .createBreakpointRequest(source.methodsByName("commit").get(0).location());
        breakpoint.addThreadFilter(bridge.allThreads().stream()
                .filter(thread -> thread.name().equals("larchmq-bridge-0"))
                .findFirst()
                .orElseThrow());
        breakpoint.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
        breakpoint.enable();
        if (!(bridge.eventQueue().remove().iterator().next() instanceof BreakpointEvent))
            throw new IllegalStateException("the bridge has ended");
        System.out.println("suspended");
        System.in.readAllBytes();
    }
}
