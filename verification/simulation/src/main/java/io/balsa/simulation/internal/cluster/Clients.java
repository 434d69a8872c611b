package io.balsa.simulation.internal.cluster;

import io.balsa.simulation.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The client processes. When one ends, another one replaces it. */
public final class Clients {
    private final Cluster cluster;
    private final Workload workload;
    private final SplittableRandom random;
    private final List<SimulatedClient> processes = new ArrayList<>();
    private final int[] incarnations;
    private boolean stopped;

    public Clients(Cluster cluster, Workload workload) {
        this.cluster = cluster;
        this.workload = workload;
        this.random = cluster.world().random("clients");
        this.incarnations = new int[cluster.plan().clients()];
    }

    public void begin() {
        for (int number = 0; number < incarnations.length; number++) {
            processes.add(null);
            replace(number);
        }
    }

    private void replace(int number) {
        if (stopped) {
            return;
        }
        String name = "c" + (number + 1) + (incarnations[number] == 0 ? "" : "." + incarnations[number]);
        incarnations[number]++;
        SimulatedClient process = new SimulatedClient(() -> cluster, number, name);
        processes.set(number, process);
        workload.begin(process);
    }

    boolean pauseOne(long nanos) {
        one().pause(nanos);
        return true;
    }

    boolean suspendOne(long nanos) {
        one().suspend(nanos);
        return true;
    }

    boolean killOne(long nanosWithout) {
        int number = random.nextInt(processes.size());
        SimulatedClient process = processes.get(number);
        if (process.isGone()) {
            return false;
        }
        process.end();
        workload.ended(process);
        cluster.world().after(nanosWithout, () -> replace(number));
        return true;
    }

    void hurry() {
        workload.hurry();
    }

    private SimulatedClient one() {
        return processes.get(random.nextInt(processes.size()));
    }

    /** Ends all pauses, and starts a process for every one that is missing. */
    public void heal() {
        for (int number = 0; number < processes.size(); number++) {
            processes.get(number).resume();
            if (processes.get(number).isGone()) {
                replace(number);
            }
        }
    }

    public void stop() {
        stopped = true;
        workload.stop();
    }

    /** Ends all processes. */
    public void end() {
        processes.forEach(SimulatedClient::end);
    }
}
