package io.balsa.testrules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Creates and deletes pods in the order of Kubernetes' StatefulSet controller with the strategy {@code RollingUpdate}, and waits where it waits; see
 * {@code updateStatefulSet} in its {@code stateful_set_control.go}. It takes each step as early as it may. Volumes are retained.
 *
 * <p>It checks that the cluster commits while a deleted pod is down, and that a pod which has become ready reads the latest write.
 */
public final class StatefulSetModel implements AutoCloseable {
    private static final long PROBE_MILLIS = 50;

    /** The {@code podManagementPolicy}. */
    public enum Policy {
        PARALLEL,
        ORDERED_READY
    }

    /** A running instance, named n0, n1 and so on. Reads and writes wait for a leader. */
    public interface Pod {
        boolean isReady() throws Exception;

        void write(String value) throws Exception;

        String read() throws Exception;

        /** The names of the voters, and then those of the learners, as in {@code [n0, n1][n2]}. */
        String members() throws Exception;

        void stop();
    }

    /** Starts pods without waiting until they are ready. */
    public interface Image {
        /** Starts one whose list has a character per ordinal: v for a voter, and w for a worker. */
        Pod start(int ordinal, String list, Path volume) throws Exception;
    }

    private final Policy policy;
    private final Path volumes;
    private final Image image;
    private final NavigableMap<Integer, Instance> pods = new TreeMap<>();
    private String list = "";
    private int replicas;
    private int revision;
    private int volumeGeneration;
    private int writes;
    private boolean toleratesRestart;

    private final class Instance {
        final int createdAtRevision = revision;
        final Pod pod;
        boolean wasReady;

        Instance(int ordinal) throws Exception {
            pod = image.start(ordinal, list, volumes.resolve("n" + ordinal + "-" + volumeGeneration));
        }

        boolean isReady() throws Exception {
            boolean isReady = pod.isReady();
            if (isReady && !wasReady && writes > 0) {
                assertEquals(Integer.toString(writes), pod.read());
            }
            wasReady |= isReady;
            return isReady;
        }
    }

    public StatefulSetModel(Policy policy, Path volumes, Image image) {
        this.policy = policy;
        this.volumes = volumes;
        this.image = image;
    }

    /** Creates three voters. With {@code OrderedReady}, only a cluster of one can bootstrap. */
    public void bootstrap() throws Exception {
        if (policy == Policy.ORDERED_READY) {
            apply("v", 1);
        }
        apply("vvv", 3);
        awaitMembers("vvv");
    }

    /** Takes three voters through growth, shrinkage, retained volumes and changes of roles. */
    public void scaleUpAndDown() throws Exception {
        apply("vvvvv", 5);
        awaitMembers("vvvvv");
        apply("vvv", 5);
        awaitMembers("vvvww");
        scale(3);
        awaitMembers("vvv");
        apply("vvwvw", 5);
        awaitMembers("vvwvw");
    }

    /** Changes the pod template, and returns when {@code kubectl rollout status} would. */
    public void apply(String newList, int newReplicas) throws Exception {
        toleratesRestart = named(list, 'v').size() >= 3;
        list = newList;
        revision++;
        scale(newReplicas);
    }

    /** Changes only the number of replicas. */
    public void scale(int newReplicas) throws Exception {
        replicas = newReplicas;
        await("the rollout of " + list + " stalls", this::reconcile);
        write();
    }

    /** A rollout in which every pod loses its disk, as when hosts with local volumes are replaced. */
    public void replaceVolumes() throws Exception {
        volumeGeneration++;
        apply(list, replicas);
    }

    /** Waits until n0 knows these voters and learners. */
    public void awaitMembers(String roles) throws Exception {
        String expected = named(roles, 'v').toString() + named(roles, 'w');
        await("the members do not become " + expected, () -> pod(0).members().equals(expected));
    }

    public Pod pod(int ordinal) {
        return pods.get(ordinal).pod;
    }

    /** The names of the nodes that have a role in a list. */
    public static List<String> named(String list, char role) {
        return IntStream.range(0, list.length())
                .filter(i -> list.charAt(i) == role)
                .mapToObj(i -> "n" + i)
                .toList();
    }

    /** One pass of the controller: it creates, then scales down, and then updates. Returns whether nothing is left to do. */
    private boolean reconcile() throws Exception {
        boolean isOrdered = policy == Policy.ORDERED_READY;
        for (int i = 0; i < replicas; i++) {
            if (!pods.containsKey(i)) {
                pods.put(i, new Instance(i));
            }
            if (isOrdered && !pods.get(i).isReady()) {
                return false;
            }
        }
        while (pods.lastKey() >= replicas) {
            int last = pods.lastKey();
            if (isOrdered && !pods.get(last).isReady() && !firstUnready().equals(Optional.of(last))) {
                return false;
            }
            pods.remove(last).pod.stop();
            if (isOrdered) {
                return false;
            }
        }
        for (int i = replicas - 1; i >= 0; i--) {
            if (pods.get(i).createdAtRevision != revision) {
                pods.remove(i).pod.stop();
                if (toleratesRestart) {
                    write();
                }
                return false;
            }
            if (!pods.get(i).isReady()) {
                return false;
            }
        }
        return true;
    }

    private Optional<Integer> firstUnready() throws Exception {
        for (int ordinal : pods.keySet()) {
            if (!pods.get(ordinal).isReady()) {
                return Optional.of(ordinal);
            }
        }
        return Optional.empty();
    }

    private void write() throws Exception {
        pods.firstEntry().getValue().pod.write(Integer.toString(++writes));
    }

    private static void await(String failure, Callable<Boolean> condition) throws Exception {
        long startNanos = System.nanoTime();
        while (!condition.call()) {
            assertTrue(System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(TestTimeouts.TEST_SECONDS), failure);
            TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
        }
    }

    @Override
    public void close() {
        pods.values().forEach(instance -> instance.pod.stop());
    }
}
