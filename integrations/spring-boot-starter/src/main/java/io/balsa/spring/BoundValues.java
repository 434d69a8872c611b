package io.balsa.spring;

import io.balsa.raft.logging.Log;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.Consumer;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.beans.DirectFieldAccessor;

/** Reads a statement with the values of its parameters, as PostgreSQL's driver prints it. Hibernate has no API for those values. */
final class BoundValues implements SessionEventListener {
    private static final long serialVersionUID = 1L;
    private static final Log LOG = Log.of(BoundValues.class);

    private transient Object resources;
    private transient Consumer<String> receiver;

    private BoundValues() {}

    /** The receiver is not called if the statement can't be read. */
    static void ofNextStatement(SessionImplementor session, Consumer<String> receiver) {
        BoundValues listener = (BoundValues) session.getProperties().get(BoundValues.class.getName());
        if (listener == null) {
            listener = new BoundValues();
            session.setProperty(BoundValues.class.getName(), listener);
            session.addEventListeners(listener);
        }
        listener.resources = session.getJdbcCoordinator().getLogicalConnection().getResourceRegistry();
        listener.receiver = receiver;
    }

    /** Not at the start, since printing a parameter may consume its stream. */
    @Override
    public void jdbcExecuteStatementEnd() {
        try {
            if (receiver != null
                    && new DirectFieldAccessor(resources).getPropertyValue("lastQuery") instanceof Statement last) {
                receiver.accept(last.unwrap(Statement.class).toString());
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("can't read the parameters of a bulk update", e);
        }
        receiver = null;
    }
}
