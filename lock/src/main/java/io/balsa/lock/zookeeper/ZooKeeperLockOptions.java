package io.balsa.lock.zookeeper;

import io.balsa.backends.internal.base.OptionalLibrary;
import io.balsa.backends.internal.zookeeper.ZooKeeperClients;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;

/**
 * Options of ZooKeeper locks. Immutable.
 *
 * @param root the parent node of all lock nodes, below the client's namespace if it has one. Processes that share locks must use
 *     the same root
 * @param requestTimeout how long an unanswered request is repeated before it fails
 * @param sessionTimeout the time after which the servers free the locks of a silent process. Only {@link ZooKeeperLock#connect}
 *     uses it; an existing client has its own. The servers may grant another timeout: by default 2 to 20 of their ticks
 * @param owner the name of this process as a holder, for {@code describe} and operators; at most 1,000 characters
 * @param acl the access rights of the lock nodes. The client's own ACL provider is not used
 */
public record ZooKeeperLockOptions(
        String root, Duration requestTimeout, Duration sessionTimeout, String owner, List<ACL> acl) {
    private static final int OWNER_LIMIT = 1_000;

    public ZooKeeperLockOptions {
        Objects.requireNonNull(root, "root");
        Objects.requireNonNull(owner, "owner");
        acl = List.copyOf(acl);
        ZooKeeperClients.requireValid(root, requestTimeout, sessionTimeout, acl);
        if (owner.isEmpty() || owner.length() > OWNER_LIMIT) {
            throw new IllegalArgumentException("the owner's name has " + owner.length()
                    + " characters; it must have some, and at most " + OWNER_LIMIT);
        }
    }

    /** Under {@code /balsa/locks}, 10 s for a request, sessions of 30 s, owned by {@code pid@host}, open to all clients. */
    public static ZooKeeperLockOptions defaults() {
        return new ZooKeeperLockOptions(
                "/balsa/locks",
                Duration.ofSeconds(10),
                Duration.ofSeconds(30),
                ManagementFactory.getRuntimeMXBean().getName(),
                OptionalLibrary.CURATOR.use(() -> ZooDefs.Ids.OPEN_ACL_UNSAFE));
    }

    /** The same under another root. */
    public ZooKeeperLockOptions withRoot(String newRoot) {
        return new ZooKeeperLockOptions(newRoot, requestTimeout, sessionTimeout, owner, acl);
    }

    /** The same with another time for a request. */
    public ZooKeeperLockOptions withRequestTimeout(Duration newRequestTimeout) {
        return new ZooKeeperLockOptions(root, newRequestTimeout, sessionTimeout, owner, acl);
    }

    /** The same with sessions of another length. */
    public ZooKeeperLockOptions withSessionTimeout(Duration newSessionTimeout) {
        return new ZooKeeperLockOptions(root, requestTimeout, newSessionTimeout, owner, acl);
    }

    /** The same for another owner. */
    public ZooKeeperLockOptions withOwner(String newOwner) {
        return new ZooKeeperLockOptions(root, requestTimeout, sessionTimeout, newOwner, acl);
    }

    /** The same with nodes that others may use. */
    public ZooKeeperLockOptions withAcl(List<ACL> newAcl) {
        return new ZooKeeperLockOptions(root, requestTimeout, sessionTimeout, owner, newAcl);
    }
}
