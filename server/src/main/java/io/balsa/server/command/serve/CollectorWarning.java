package io.balsa.server.command.serve;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.server.base.RuntimeModules;
import java.lang.management.ManagementFactory;

/** Warns if Java has chosen the Serial collector by itself, as it does on small machines unless the launcher starts it. */
final class CollectorWarning {
    private static final Log LOG = Log.of(CollectorWarning.class);

    /** The name of the Serial collector's young generation in HotSpot. */
    private static final String SERIAL = "Copy";

    private CollectorWarning() {}

    static void logIfSerial() {
        if (RuntimeModules.has("jdk.management")
                && ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .anyMatch(bean -> bean.getName().equals(SERIAL))
                && ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                                .getVMOption("UseSerialGC")
                                .getOrigin()
                        == VMOption.Origin.ERGONOMIC) {
            LOG.warn("Java has chosen the Serial garbage collector, whose pauses can reach the election timeout."
                    + " Start java with -XX:+UseG1GC, or use bin/balsa");
        }
    }
}
