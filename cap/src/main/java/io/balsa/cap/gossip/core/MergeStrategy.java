package io.balsa.cap.gossip.core;

import io.balsa.cap.internal.gossip.core.MergeRules;
import java.util.List;

/** What becomes of a key that nodes wrote to without knowing of each other. All nodes of a map have the same strategy. */
public enum MergeStrategy {
    /** The latest write by the hybrid clock counts, also if it removed the key. */
    LAST_WRITE_WINS {
        @Override
        public List<Version> resolve(Versions versions) {
            return MergeRules.isRemoved(versions) ? List.of() : versions.present();
        }
    },
    /** All values count, for the application to choose from or to unite. A removal removes only what its writer had seen. */
    VERSION_VECTOR {
        @Override
        public List<Version> resolve(Versions versions) {
            return versions.present();
        }
    },
    /** An observed-remove map: a removal removes only what its writer had seen, and of the values that are left the latest counts. */
    CONFLICT_FREE {
        @Override
        public List<Version> resolve(Versions versions) {
            return versions.present().size() <= 1 ? versions.present() : List.of(MergeRules.latest(versions.present()));
        }
    };

    /** The versions that count for a reader; none if the key is gone. */
    public abstract List<Version> resolve(Versions versions);
}
