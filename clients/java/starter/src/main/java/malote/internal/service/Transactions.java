package malote.internal.service;

import static malote.internal.Failure.require;

import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import malote.NotFound;
import malote.internal.Failure;
import malote.internal.sidecar.Pool;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Calls malote's SQL functions in the transactions of one manager. It marks each of them with a synchronization, which
 * Spring suspends and resumes with its transaction; a call needs a live mark.
 */
public final class Transactions {
  /** A SQL expression. Every argument is text or null. */
  public record Call(String sql, String... arguments) {}

  /** After a swallowed SQL error, the driver reports a rollback as a successful commit. Any statement notices that. */
  private static final Call PROBE = new Call("1");
  private static final List<String> ORM_CALLBACKS =
      List.of("org.hibernate.event.", "org.hibernate.action.", "org.eclipse.persistence.");
  private static final Pattern BEFORE_LOCK =
      Pattern.compile("(FlushEntity|DefaultDelete)EventListener\\.|\\.pre(Update|Delete|Remove)$");
  private static final ScopedValue<Boolean> IN_SAGA_EFFECT = ScopedValue.newInstance();

  private final class Mark implements TransactionSynchronization {
    private final TransactionStatus status;
    private Call closing;
    private boolean hasEnded;
    private final List<Object> savepoints = new ArrayList<>();
    /** It prevents the commit, unless one of the savepoints that precede it is restored. */
    private RuntimeException failure;
    private int savepointsBeforeFailure;

    Mark(TransactionStatus status) { this.status = status; }

    Transactions owner() { return Transactions.this; }

    @Override
    public int getOrder() { return Integer.MIN_VALUE; }

    @Override
    public void afterCommit() { hasEnded = true; }

    @Override
    public void savepoint(Object savepoint) { savepoints.add(savepoint); }

    @Override
    public void savepointRollback(Object savepoint) {
      if (savepoints.subList(0, savepointsBeforeFailure).contains(savepoint)) failure = null;
    }
  }

  /** It is no bean, because Spring Boot would add that to every manager. */
  private final class Marker implements TransactionExecutionListener {
    @Override
    public void afterBegin(TransactionExecution transaction, Throwable failure) {
      if (failure == null && transaction.isNewTransaction()
          && TransactionSynchronizationManager.isSynchronizationActive()) {
        TransactionSynchronizationManager.registerSynchronization(new Mark((TransactionStatus) transaction));
      }
    }

    /** Spring calls it after all synchronizations, so a BEFORE_COMMIT listener is still part of a handler. */
    @Override
    public void beforeCommit(TransactionExecution transaction) {
      var mark = transaction.isNewTransaction() ? current() : null;
      if (mark == null) return;
      if (mark.failure != null) throw rolledBack("an application event could not be published", mark.failure);
      if (mark.closing == null) return;
      try {
        if (mark == ofHandler.get()) mark.status.flush();
        query(withoutTimeout, mark.closing);
      } catch (TransactionException error) {
        // Spring would not roll back after this class, and restoring auto-commit would commit
        throw rolledBack("its last statement failed", error);
      }
    }
  }

  private final PlatformTransactionManager manager;
  private final JdbcTemplate jdbc;
  /** Spring checks a transaction's timeout only at a statement, so one that has just expired commits. */
  private final JdbcTemplate withoutTimeout;
  private final boolean hasOrm;
  private final boolean isRouting;
  private final ThreadLocal<Mark> ofHandler = new ThreadLocal<>();
  private final Set<String> functions = ConcurrentHashMap.newKeySet();
  private volatile boolean discards;

  public Transactions(PlatformTransactionManager manager) {
    var properties = new BeanWrapperImpl(manager);
    var source = properties.isReadableProperty("dataSource") ? properties.getPropertyValue("dataSource") : null;
    require(source instanceof DataSource && manager instanceof ConfigurableTransactionManager,
        "%s has no DataSource; set malote.transaction-manager to the name of a JDBC or JPA transaction manager",
        manager.getClass().getName());
    this.manager = manager;
    jdbc = new JdbcTemplate((DataSource) source);
    withoutTimeout = new JdbcTemplate((DataSource) source) {
      @Override
      protected void applyStatementSettings(Statement statement) {}
    };
    isRouting = new Pool((DataSource) source).isRouting();
    hasOrm = !(manager instanceof DataSourceTransactionManager);
    ((ConfigurableTransactionManager) manager).addListener(new Marker());
  }

  public boolean isRouting() { return isRouting; }

  public PlatformTransactionManager manager() { return manager; }

  /** For a test on a database without malote's functions. */
  void discardChanges() { discards = true; }

  public DataSource dataSource() { return jdbc.getDataSource(); }

  /** Makes a change in the caller's transaction. Returns null if it is discarded. */
  public String write(Call call) {
    return write(call, false);
  }

  /** The same, but a saga's effect may do it in a transaction of its own, because a repeated start changes nothing. */
  public String startSaga(Call call) {
    return write(call, true);
  }

  /** Calls a saga's effect, which has no transaction. */
  static Object callSagaEffect(Callable<?> effect) throws Exception {
    return ScopedValue.where(IN_SAGA_EFFECT, true).call(effect::call);
  }

  private String write(Call call, boolean isStart) {
    if (IN_SAGA_EFFECT.isBound() && !isStart) {
      throw new Failure("WrongTransaction", "a retry of the saga's effect would repeat this change; make it in a step");
    }
    var mark = current();
    if (mark == null || mark.hasEnded) {
      throw new Failure("NoTransaction", "no transaction of malote's transaction manager could commit this change. "
          + "Add @Transactional to the bean's method that is called from outside; after a commit, use REQUIRES_NEW");
    }
    if (mark.status.isReadOnly()) throw new Failure("NoTransaction", "the transaction is read-only; remove readOnly");
    var own = ofHandler.get();
    if (Delivery.current() != null && !IN_SAGA_EFFECT.isBound() && mark != own && (own == null || !own.hasEnded)) {
      throw new Failure("WrongTransaction", "a retry would repeat this change, because it is outside the handler's "
          + "transaction. Remove REQUIRES_NEW; in an effect, return the message or a Runnable");
    }
    if (!TransactionSynchronizationManager.hasResource(dataSource())) {
      throw new Failure("NoTransaction",
          "the transaction manager does not share its connection with JDBC; give it a JpaDialect");
    }
    if (hasOrm) lockRows(mark);
    if (discards) return null;
    if (mark.closing == null) {
      if (isRouting) requireRelay();
      mark.closing = PROBE;
    }
    return query(call);
  }

  /** Makes the caller's transaction fail at its commit, because the caller may never see this error. */
  public void preventCommit(RuntimeException error) {
    var mark = current();
    if (mark == null || mark.status.isReadOnly() || mark.failure != null) return;
    mark.failure = error;
    mark.savepointsBeforeFailure = mark.savepoints.size();
  }

  /** Uses the caller's transaction if there is one. */
  public String query(Call call) {
    // under NOT_SUPPORTED or SUPPORTS, Spring would keep the query's connection until that method returns
    var wouldKeepConnection = TransactionSynchronizationManager.isSynchronizationActive()
        && !TransactionSynchronizationManager.isActualTransactionActive()
        && !TransactionSynchronizationManager.hasResource(dataSource());
    if (!wouldKeepConnection) return query(jdbc, call);
    return new TransactionTemplate(new DataSourceTransactionManager(dataSource())).execute(status -> query(jdbc, call));
  }

  private String query(JdbcTemplate template, Call call) {
    if (discards) throw new Failure("NoPostgreSQL", "only a test on PostgreSQL can deliver a message or read a saga");
    try {
      return template.query("SELECT " + call.sql(), statement -> {
        for (int i = 0; i < call.arguments().length; i++) statement.setString(i + 1, call.arguments()[i]);
      }, rows -> rows.next() ? rows.getString(1) : null);
    } catch (DataAccessException error) {
      if ("3F000".equals(Failures.sqlState(error))) {
        throw new Failure("NoSchema", "no sidecar has created its tables in this database. Start the external one, or "
            + "unset MALOTE_WEBHOOK_SECRETS and malote.sidecar.enabled to run it here; check malote.sidecar.store too");
      }
      if (!"P0002".equals(Failures.sqlState(error))) throw error;
      throw new NotFound(error.getMostSpecificCause().getMessage().lines().findFirst().orElse(""));
    }
  }

  /** Lets a thread wait without the connection that open-in-view holds. Returns false if it may still hold one. */
  public boolean releaseIdleConnection() {
    return !hasOrm || OpenInView.release();
  }

  /** After a wait, reloads the entities that open-in-view holds. */
  public void refreshEntities() {
    if (hasOrm) OpenInView.refresh();
  }

  /** Whether the schema has a function that earlier releases lack. */
  public boolean hasFunction(String name) {
    if (discards) return true;
    if (!functions.contains(name) && query(new Call("to_regproc(?::text)", "malote." + name)) != null)
      functions.add(name);
    return functions.contains(name);
  }

  /** Whether the database knows the cause and the source of what is published now. */
  boolean isInHandler() {
    return ofHandler.get() != null && ofHandler.get() == current();
  }

  /** Makes a call in the current transaction or in a new one, whatever the pool's auto-commit mode is. */
  public String commit(Call call) {
    var status = manager.getTransaction(null);
    try {
      var result = query(call);
      manager.commit(status);
      return result;
    } finally {
      if (!status.isCompleted()) manager.rollback(status);
    }
  }

  /**
   * Runs a handler, which returns its reply or null. Returns false if the message is handled already, or the request
   * obsolete. Unlike {@code @Transactional}, it also rolls back after a checked exception.
   */
  boolean handle(TransactionDefinition definition, String token, Callable<Call> work) throws Exception {
    if (current() != null) return handleInSavepoint(current(), token, work);
    var status = manager.getTransaction(definition);
    try {
      var mark = current();
      require(mark != null, "the transaction manager has no synchronization; remove SYNCHRONIZATION_NEVER");
      ofHandler.set(mark);
      if (!admit(token)) return false;
      mark.closing = finishing(work.call());
      if (status.isRollbackOnly()) throw rollbackOnly();
      manager.commit(status);
      return true;
    } finally {
      ofHandler.remove();
      if (!status.isCompleted()) manager.rollback(status);
    }
  }

  /** Only a test delivers within a transaction. As in production, the handler shares no entity with it. */
  private boolean handleInSavepoint(Mark mark, String token, Callable<Call> work) throws Exception {
    mark.status.flush();
    clearEntities();
    jdbc.execute("SAVEPOINT malote_delivery");
    var wasRollbackOnly = mark.status.isRollbackOnly();
    var isHandled = false;
    try {
      ofHandler.set(mark);
      if (!admit(token)) return false;
      var closing = finishing(work.call());
      if (mark.status.isRollbackOnly() && !wasRollbackOnly) throw rollbackOnly();
      mark.status.flush();
      query(closing);
      isHandled = true;
      return true;
    } finally {
      ofHandler.remove();
      clearEntities();
      jdbc.execute((isHandled ? "" : "ROLLBACK TO malote_delivery; ") + "RELEASE malote_delivery");
    }
  }

  /** A router may have chosen a database that was only migrated. A restricted role cannot tell. */
  private void requireRelay() {
    var mayRead =
        "has_table_privilege('malote.relay', 'SELECT') AND has_table_privilege('malote.declaration', 'SELECT')";
    var hasRun = "EXISTS (SELECT FROM malote.relay) OR EXISTS (SELECT FROM malote.declaration)";
    if (holds(mayRead) && !holds(hasRun)) {
      throw new Failure("NoRelay", "the routing DataSource has chosen a database on which no sidecar or relay has run, "
          + "so nothing would be delivered; run `malote relay run` for that database");
    }
  }

  private boolean holds(String condition) { return "true".equals(query(new Call("(" + condition + ")::text"))); }

  private static Failure rolledBack(String why, RuntimeException cause) {
    var failure = new Failure("RolledBack", "the transaction is rolled back, because %s", why);
    failure.initCause(cause);
    return failure;
  }

  private static Failure rollbackOnly() {
    return new Failure("RollbackOnly",
        "the handler has caught an exception of JPA or of a @Transactional method, or has marked its transaction for rollback");
  }

  private boolean admit(String token) {
    return "true".equals(query(new Call("malote.begin_handler(?::text)::text", token)));
  }

  private static Call finishing(Call reply) {
    return reply == null ? new Call("malote.finish_handler()")
        : new Call(reply.sql() + ", malote.finish_handler()", reply.arguments());
  }

  private void clearEntities() {
    if (!hasOrm) return;
    for (var resource : TransactionSynchronizationManager.getResourceMap().values()) {
      if (resource instanceof EntityManagerHolder holder) holder.getEntityManager().clear();
    }
  }

  private Mark current() {
    if (!TransactionSynchronizationManager.isSynchronizationActive()) return null;
    for (var synchronization : TransactionSynchronizationManager.getSynchronizations()) {
      if (synchronization instanceof Mark mark && mark.owner() == this) return mark;
    }
    return null;
  }

  /** JPA delays its UPDATE, and so the row lock that orders events. Within its callbacks, a flush would fail. */
  private static void lockRows(Mark mark) {
    var callers = StackWalker.getInstance().walk(frames -> frames
        .filter(frame -> ORM_CALLBACKS.stream().anyMatch(frame.getClassName()::startsWith))
        .map(frame -> frame.getClassName() + "." + frame.getMethodName()).toList());
    if (callers.stream().anyMatch(BEFORE_LOCK.asPredicate())) {
      throw new Failure("WrongCallback",
          "the row is not locked yet, so concurrent changes could be published in the wrong order; use @PostUpdate or @PostRemove");
    }
    if (callers.isEmpty()) mark.status.flush();
  }
}
