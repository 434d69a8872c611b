package io.balsa.spring.internal.jpa;

import java.util.Map;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistrationException;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.InitializeCollectionEvent;
import org.hibernate.event.spi.InitializeCollectionEventListener;

/** The collections that were loaded on demand, so that no fetch join has narrowed them. Thread-safe. */
final class LazyCollections implements InitializeCollectionEventListener {
    private static final WeakIdentityMap<Object, Map<String, Map<String, ?>>> ALL = new WeakIdentityMap<>();

    static void install(SessionFactoryImplementor factory) {
        try {
            factory.getEventEngine()
                    .getListenerRegistry()
                    .prependListeners(EventType.INIT_COLLECTION, new LazyCollections());
        } catch (EventListenerRegistrationException ignored) {
            // Another application context has installed it.
        }
    }

    /** The filters with which it was loaded, or null if it is none of them. */
    static Map<String, Map<String, ?>> filtersOf(PersistentCollection<?> collection) {
        return ALL.get(collection);
    }

    @Override
    public void onInitializeCollection(InitializeCollectionEvent event) {
        if (!event.getCollection().wasInitialized()) {
            ALL.put(event.getCollection(), SessionStatements.filtersOf(event.getSession()));
        }
    }
}
