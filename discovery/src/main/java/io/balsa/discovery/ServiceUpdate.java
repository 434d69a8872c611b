package io.balsa.discovery;

import io.balsa.statemachine.session.ServiceInstance;
import java.util.Objects;

/** An update of a watch. The first one is {@link Listed}. Each {@link Changed} directly follows the previous update. */
public sealed interface ServiceUpdate {
    /** The registry's number of the state after this update. */
    long index();

    /**
     * The whole list. An instance that is not in it is gone.
     *
     * @param list the newest known list
     * @param reason why the whole list is reported
     * @param merged how many changes the list replaces, which were not reported separately; 0 if that is unknown
     */
    record Listed(InstanceList list, Reason reason, long merged) implements ServiceUpdate {
        public Listed {
            Objects.requireNonNull(list, "list");
            Objects.requireNonNull(reason, "reason");
        }

        @Override
        public long index() {
            return list.index();
        }
    }

    /**
     * One change.
     *
     * @param kind what happened
     * @param instance the instance after the change; for a removal, the instance before it
     */
    record Changed(Kind kind, ServiceInstance instance, long index) implements ServiceUpdate {
        public Changed {
            Objects.requireNonNull(kind, "kind");
            Objects.requireNonNull(instance, "instance");
        }
    }

    /** The reason for a list. */
    enum Reason {
        /** The watch has started. */
        FIRST,
        /** The registry could not be reached since the application started. An earlier run saved this list. */
        SAVED,
        /**
         * The registry no longer knows the changes since the last update, for example after a long interruption. Also
         * sent after the listener has thrown.
         */
        RELISTED,
        /** The receiver was too slow for the changes. */
        SLOW_RECEIVER
    }

    /** What happened to an instance. */
    enum Kind {
        ADDED,
        UPDATED,
        REMOVED
    }
}
