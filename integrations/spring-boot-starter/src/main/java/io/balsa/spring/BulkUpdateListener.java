package io.balsa.spring;

import io.balsa.raft.logging.Log;
import io.balsa.spring.BulkUpdates.Run;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.beans.DirectFieldAccessor;

/** Notes what the bulk updates of one session do on PostgreSQL. Hibernate has no API for their parameters and counts, so it asks the driver. */
final class BulkUpdateListener implements SessionEventListener {
    private static final long serialVersionUID = 1L;
    private static final Log LOG = Log.of(BulkUpdateListener.class);

    private final transient SessionImplementor session;
    private final transient Map<String, TableWrites> tables = new HashMap<>();

    private transient Run running;
    private transient boolean hasCount;

    private BulkUpdateListener(SessionImplementor session) {
        this.session = session;
    }

    /** One per session, since a listener can't be removed. */
    static BulkUpdateListener of(SessionImplementor session) {
        if (session.getProperties().get(BulkUpdateListener.class.getName()) instanceof BulkUpdateListener known) {
            return known;
        }
        BulkUpdateListener listener = new BulkUpdateListener(session);
        session.setProperty(BulkUpdateListener.class.getName(), listener);
        session.addEventListeners(listener);
        return listener;
    }

    void beforeUpdate(Run run, SqlText text) {
        hasCount = text.isPlainUpdate();
        run.tables = text.targets().stream()
                .map(name -> tables.computeIfAbsent(
                        name.toLowerCase(Locale.ROOT), absent -> TableWrites.begin(name, session)))
                .toList();
        if (!hasCount) {
            run.tables.forEach(table -> table.verify(session));
        }
        running = run;
    }

    /** Not at the start, since printing a parameter may consume its stream. */
    @Override
    public void jdbcExecuteStatementEnd() {
        Run run = running;
        if (run == null) {
            return;
        }
        running = null;
        Object resources = session.getJdbcCoordinator().getLogicalConnection().getResourceRegistry();
        try {
            if (new DirectFieldAccessor(resources).getPropertyValue("lastQuery") instanceof Statement last) {
                run.rows = hasCount ? last.getUpdateCount() : Run.UNKNOWN;
                run.bound = BulkUpdates.shortened(
                        SqlText.withSimpleLiterals(last.unwrap(Statement.class).toString()));
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("can't read the result of a bulk update", e);
        }
        run.tables.forEach(table -> table.add(run));
    }

    @Override
    public void flushEnd(int entities, int collections) {
        tables.values().forEach(table -> table.verify(session));
    }

    @Override
    public void transactionCompletion(boolean successful) {
        tables.values().forEach(TableWrites::close);
        tables.clear();
        running = null;
    }
}
