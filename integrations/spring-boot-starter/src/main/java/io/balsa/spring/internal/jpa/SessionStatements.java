package io.balsa.spring.internal.jpa;

import io.balsa.spring.internal.held.CallersTransaction;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.Filter;
import org.hibernate.binder.internal.TenantIdBinder;
import org.hibernate.boot.internal.SessionFactoryOptionsBuilder;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.internal.FilterImpl;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.resource.jdbc.spi.StatementInspector;

/**
 * The distinct statements of one session. A second read proves a change only if it asks what the session has asked, and Hibernate keeps no record
 * of that. Recording keeps a reference to the text, which is examined only when a lock finds a difference. Thread-safe.
 */
public final class SessionStatements {
    private static final int MAX_CHARACTERS = 4 * 1024 * 1024;
    /** Beyond this, only a few statements per combination of tables are kept, so that generated SQL displaces no other. */
    private static final int MAX_UNGROUPED_CHARACTERS = 256 * 1024;

    private static final int MAX_PER_GROUP = 16;
    private static final Pattern TABLE = Pattern.compile("\\b(from|join)\\s+\\S+", Pattern.CASE_INSENSITIVE);
    private static final Pattern UPDATE =
            Pattern.compile("\\bupdate\\s.*?\\sset\\s", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    private static final WeakIdentityMap<Object, SessionStatements> ALL = new WeakIdentityMap<>();

    private final Map<Statement, Integer> groups = new HashMap<>();
    private final Set<Statement> statements = new HashSet<>();
    private long characters;
    /** The tables with a twin that this session has used only in the default schema. Null before its first statement. */
    private volatile Set<String> inDefaultSchema;

    private record Statement(String sql, Map<String, Map<String, ?>> filters) {}

    /** @param twins the tables whose twin has stopped a refresh, and whether a statement has since used another schema */
    private record Recorder(
            SessionFactoryImplementor factory,
            StatementInspector next,
            ClaimDetector claims,
            Map<String, Boolean> twins)
            implements StatementInspector {
        @Override
        public String inspect(String sql) {
            for (SessionImplementor session : PersistenceContexts.boundSessions()) {
                if (session.getFactory() == factory) {
                    record(sql, session);
                }
            }
            return next.inspect(sql);
        }

        private void record(String sql, SessionImplementor session) {
            of(session).checkSchema(sql, session, twins);
            if (session.getPersistenceContextInternal().isFlushing()) {
                return;
            }
            if (sql.startsWith("select ") || !UPDATE.matcher(sql).find()) {
                of(session).add(new Statement(sql, filtersOf(session)));
            } else if (RowWriters.areKnown(session)
                    && session.isTransactionInProgress()
                    && CallersTransaction.isActive()) {
                claims.beforeUpdate(sql, session);
            }
        }
    }

    public static void install(EntityManagerFactory bean) {
        SessionFactoryImplementor factory = bean.unwrap(SessionFactoryImplementor.class);
        LazyCollections.install(factory);
        factory.getMappingMetamodel().forEachEntityDescriptor(type -> {
            if (!type.isVersioned()) {
                recordNewSessions(factory);
            }
        });
    }

    /** If all entities have a version, this waits until a lock meets something that no version covers. */
    static void recordNewSessions(SessionFactoryImplementor factory) {
        if (factory.getSessionFactoryOptions() instanceof SessionFactoryOptionsBuilder options
                && !(options.getStatementInspector() instanceof Recorder)) {
            options.applyStatementInspector(new Recorder(
                    factory, applicationsInspector(factory), new ClaimDetector(factory), new ConcurrentHashMap<>()));
        }
    }

    static StatementInspector applicationsInspector(SessionFactoryImplementor factory) {
        StatementInspector inspector = factory.getSessionFactoryOptions().getStatementInspector();
        if (inspector instanceof Recorder recorder) {
            return recorder.next;
        }
        return inspector == null ? sql -> sql : inspector;
    }

    static SessionStatements of(SessionImplementor session) {
        return ALL.getOrCreate(session, SessionStatements::new);
    }

    private void checkSchema(String sql, SessionImplementor session, Map<String, Boolean> twins) {
        if (inDefaultSchema == null) {
            inDefaultSchema = twins.containsValue(true) ? Set.of() : Set.copyOf(twins.keySet());
        }
        if (!inDefaultSchema.isEmpty()
                && inDefaultSchema.stream().anyMatch(new SqlText(sql)::mentions)
                && !"public".equals(session.doReturningWork(Connection::getSchema))) {
            inDefaultSchema = Set.of();
            twins.replaceAll((table, isUsed) -> true);
        }
    }

    boolean usesOnlyDefaultSchema(String table) {
        return inDefaultSchema != null && inDefaultSchema.contains(table);
    }

    /** Later sessions ask for the schema of each statement on this table. That takes a query, so it waits until a twin has stopped a refresh. */
    static void watchSchemaOf(String table, SessionFactoryImplementor factory) {
        if (factory.getSessionFactoryOptions().getStatementInspector() instanceof Recorder recorder) {
            recorder.twins.putIfAbsent(table, false);
        }
    }

    private synchronized void add(Statement statement) {
        if (characters > MAX_CHARACTERS || statements.contains(statement)) {
            return;
        }
        if (characters > MAX_UNGROUPED_CHARACTERS) {
            String tables = TABLE.matcher(statement.sql)
                    .results()
                    .map(MatchResult::group)
                    .collect(Collectors.joining(" "));
            if (groups.merge(new Statement(tables, statement.filters), 1, Integer::sum) > MAX_PER_GROUP) {
                return;
            }
        }
        characters += statement.sql.length();
        statements.add(statement);
    }

    /** Whether a statement that was not kept may have fetched such a collection. */
    synchronized boolean mayLackFetchOf(CollectionPersister collection) {
        return statements.isEmpty()
                || characters > MAX_CHARACTERS
                || groups.entrySet().stream()
                        .filter(group -> group.getValue() > MAX_PER_GROUP)
                        .anyMatch(group ->
                                reads(new SqlText(group.getKey().sql.replaceFirst("(?i)^from \\S+", "")), collection));
    }

    private synchronized boolean any(Predicate<SqlText> test) {
        return statements.stream().anyMatch(each -> test.test(new SqlText(each.sql)));
    }

    /** Whether a native query may have returned an entity that its table never had. */
    boolean mayInvent(EntityPersister type) {
        return any(sql -> mayLoadNatively(sql, type)
                && (sql.mentions("union")
                        || columnsOf(type.getIdentifierMapping()).stream().anyMatch(sql::computes)));
    }

    private static boolean mayLoadNatively(SqlText sql, EntityPersister type) {
        return sql.isNativeQuery()
                && Stream.of(type.getPropertySpaces()).anyMatch(sql::mentions)
                && columnsOf(type.getIdentifierMapping()).stream().allMatch(sql::selects);
    }

    /** Whether a native query may have given an attribute of an entity another value than its column has. */
    boolean computes(EntityPersister type, int attribute) {
        return any(sql -> mayLoadNatively(sql, type)
                && columnsOf(type.getAttributeMapping(attribute)).stream().anyMatch(sql::computes));
    }

    boolean narrows(CollectionPersister collection, Predicate<String> isAlwaysSet) {
        String key = keyColumns(collection).get(0);
        return any(sql -> reads(sql, collection) && sql.narrowsFetch(key, isAlwaysSet));
    }

    /** The filters of each query of a collection's table. */
    synchronized List<Map<String, Map<String, ?>>> filtersOf(CollectionPersister collection) {
        return statements.stream()
                .filter(each -> reads(new SqlText(each.sql), collection))
                .map(Statement::filters)
                .distinct()
                .toList();
    }

    /** The parameters of each enabled filter, except that of the tenant, which all sessions on a connection share. */
    static Map<String, Map<String, ?>> filtersOf(SessionImplementor session) {
        Map<String, Map<String, ?>> filters = new HashMap<>();
        for (String name : session.getLoadQueryInfluencers().getEnabledFilterNames()) {
            if (!name.equals(TenantIdBinder.FILTER_NAME)
                    && session.getLoadQueryInfluencers().getEnabledFilter(name) instanceof FilterImpl filter) {
                filters.put(name, new HashMap<>(filter.getParameters()));
            }
        }
        return Map.copyOf(filters);
    }

    static void setFilters(SessionImplementor reader, Map<String, Map<String, ?>> filters) {
        filtersOf(reader).keySet().forEach(reader::disableFilter);
        filters.forEach((name, parameters) -> {
            Filter filter = reader.enableFilter(name);
            parameters.forEach((parameter, value) -> {
                if (value instanceof Collection<?> many) {
                    filter.setParameterList(parameter, many);
                } else {
                    filter.setParameter(parameter, value);
                }
            });
        });
    }

    private static boolean reads(SqlText sql, CollectionPersister collection) {
        return sql.isQuery() && Stream.of(collection.getCollectionSpaces()).anyMatch(sql::mentions);
    }

    static List<String> keyColumns(CollectionPersister collection) {
        return columnsOf(collection.getAttributeMapping().getKeyDescriptor().getKeyPart());
    }

    static List<String> columnsOf(ModelPart attribute) {
        List<String> columns = new ArrayList<>();
        attribute.forEachSelectable((index, column) -> columns.add(column.getSelectionExpression()));
        return columns;
    }
}
