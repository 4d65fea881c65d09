package malote.internal.service;

import java.lang.reflect.UndeclaredThrowableException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import malote.internal.Failure;
import org.springframework.transaction.TransactionSystemException;

/** Describes exceptions without the values that a driver or a parser quotes. */
public final class Failures {
  private static final Set<Class<?>> WRAPPERS =
      Set.of(UndeclaredThrowableException.class, CompletionException.class, ExecutionException.class);
  private static final Pattern FRAMEWORK =
      Pattern.compile("(org\\.(springframework|hibernate|postgresql|jooq)|jakarta|java\\.sql)\\..*");
  private static final Pattern PARSER = Pattern.compile("(tools|com\\.fasterxml)\\.jackson\\..*");
  /** The first line for these SQLSTATEs names only objects, unless a function raises them. */
  private static final Pattern QUOTES_NO_VALUE = Pattern.compile("(08|23|25|28|2D|3|40|42[578P]|5).*");

  private Failures() {}

  /** The first exception of that class in the chain, or null. */
  public static <T> T cause(Throwable error, Class<T> type) {
    return chain(error).stream().filter(type::isInstance).map(type::cast).findFirst().orElse(null);
  }

  static String sqlState(Throwable error) {
    var cause = cause(error, SQLException.class);
    return cause == null ? null : cause.getSQLState();
  }

  /** Whether the database connection has broken, or the server has ended it. */
  public static boolean isDisconnect(Throwable error) {
    var state = sqlState(error);
    // after a failed commit, Spring reports only its rollback's error, which a pool that has closed the connection raises
    if (state == null) return error instanceof TransactionSystemException && error.getCause() instanceof SQLException;
    return state.startsWith("08") || state.startsWith("57P");
  }

  /** The name by which the sidecar groups failures. */
  public static String name(Throwable error) {
    if (WRAPPERS.contains(error.getClass()) && error.getCause() != null) return name(error.getCause());
    var isFramework = FRAMEWORK.matcher(error.getClass().getName()).matches();
    var own = isFramework || error instanceof Failure ? cause(error, Failure.class) : null;
    if (own != null) return own.name();
    if (isFramework && sqlState(error) != null) return "SQLSTATE_" + sqlState(error);
    return error.getClass().isAnonymousClass() ? "Exception" : error.getClass().getSimpleName();
  }

  /** A copy for the log, with the same stacks. Wrappers repeat their causes' messages, so those go too. */
  public static Throwable redacted(Throwable error) {
    var chain = chain(error);
    if (chain.stream().noneMatch(it -> it instanceof SQLException || PARSER.matcher(it.getClass().getName()).matches()))
      return error;
    Throwable copy = null;
    for (int i = chain.size() - 1; i >= 0; i--) {
      copy = new Redacted(chain.get(i), copy);
    }
    return copy;
  }

  private static List<Throwable> chain(Throwable error) {
    var chain = new ArrayList<Throwable>();
    for (var link = error; link != null && !chain.contains(link); link = link.getCause()) chain.add(link);
    return chain;
  }

  private static final class Redacted extends RuntimeException {
    Redacted(Throwable original, Throwable cause) {
      super(original.getClass().getName() + (original instanceof SQLException sql ? summary(sql) : ""), cause);
      setStackTrace(original.getStackTrace());
    }

    private static String summary(SQLException error) {
      var text = String.valueOf(error.getMessage());
      var isRaised = text.contains(" at RAISE");
      var isSafe = error.getClass().getName().startsWith("org.postgresql.")
          && (isRaised ? text.contains("function malote.")
              : QUOTES_NO_VALUE.matcher("" + error.getSQLState()).matches());
      return ": SQLSTATE " + error.getSQLState() + (isSafe ? ": " + text.lines().findFirst().orElse("") : "");
    }
  }
}
