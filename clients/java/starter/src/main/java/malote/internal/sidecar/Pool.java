package malote.internal.sidecar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static malote.internal.Failure.require;

import com.zaxxer.hikari.HikariConfigMXBean;
import com.zaxxer.hikari.HikariDataSource;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ClassUtils;

/** Reads a pool's own settings, without a connection. Testcontainers and Docker Compose bypass the properties. */
public final class Pool {
  private static final int DEFAULT_SIZE = 10;
  /** With these, the URL alone does not reach the database as the driver does. */
  private static final List<String> PLUG_INS =
      List.of("socketFactory", "authenticationPluginClassName", "wrapperPlugins",
          "sslhostnameverifier", "sslpasswordcallback");
  private static final String REMEDY = "set malote.sidecar.store to a PostgreSQL URL for the sidecar";

  private final DataSource source;
  private final BeanWrapper settings;
  private final boolean isRouting;

  public Pool(DataSource source) {
    this.source = source;
    var inner = source;
    while (inner instanceof DelegatingDataSource wrapper && wrapper.getTargetDataSource() != null)
      inner = wrapper.getTargetDataSource();
    isRouting = inner instanceof AbstractRoutingDataSource;
    if (inner instanceof AbstractRoutingDataSource router && !router.getResolvedDataSources().isEmpty()) {
      inner = router.getResolvedDefaultDataSource() != null ? router.getResolvedDefaultDataSource()
          : router.getResolvedDataSources().values().iterator().next();
    }
    var hikari = ClassUtils.isPresent("com.zaxxer.hikari.HikariDataSource", getClass().getClassLoader())
        ? Hikari.unwrap(inner) : null;
    settings = new BeanWrapperImpl(hikari == null ? inner : hikari);
  }

  public int size() {
    return setting("maximumPoolSize", "maxTotal", "maxActive", "maxPoolSize") instanceof Integer size && size > 0 ? size
        : DEFAULT_SIZE;
  }

  public boolean isRouting() { return isRouting; }

  boolean isEmbedded() {
    return source instanceof EmbeddedDatabase
        || String.valueOf(setting("jdbcUrl", "url")).matches("(?s)jdbc:(h2|hsqldb|derby|sqlite):.*");
  }

  /** Fails unless it connects to the database that the sidecar has reported. */
  void requireDatabase(String identity) {
    var own = new JdbcTemplate(source).queryForObject(
        "SELECT current_database() || '@' || extract(epoch FROM pg_postmaster_start_time())", String.class);
    require(own.equals(identity),
        "the DataSource uses the database %s, but the sidecar %s, so nothing would be delivered; "
            + "malote.sidecar.store, or MALOTE_STORE, must name the same database on the same server",
        own, identity);
  }

  /** The JDBC URL with the pool's credentials and properties. The sidecar ignores those that concern only the driver. */
  String url() {
    require(!isRouting, "the DataSource routes between databases; " + REMEDY);
    require(setting("jdbcUrl", "url") instanceof String, "%s has no URL; " + REMEDY,
        settings.getWrappedClass().getName());
    var parts =
        ((String) setting("jdbcUrl", "url")).replaceFirst("^jdbc:(p6spy|otel|log4jdbc):", "jdbc:").split("\\?", 2);
    require(parts[0].startsWith("jdbc:postgresql://"),
        "the DataSource's URL begins with %s, but malote needs PostgreSQL; if that is a wrapper around its driver, "
            + REMEDY,
        parts[0].replaceFirst("(:[^:]*:[^:/;@]*).*", "$1"));
    var parameters = new LinkedHashMap<String, Object>();
    parameters.put("user", setting("username", "user"));
    // Tomcat's pool hides it behind the plain getter
    parameters.put("password", setting("poolProperties.password", "password"));
    // DBCP has them too, but without a getter
    require(!settings.isWritableProperty("connectionProperties") || settings.isReadableProperty("connectionProperties"),
        "%s hides its connection properties, which may require TLS; " + REMEDY, settings.getWrappedClass().getName());
    if (setting("dataSourceProperties", "dbProperties", "connectionProperties",
        "properties") instanceof Map<?, ?> properties) {
      properties.forEach((name, value) -> parameters.put(name.toString(), value));
    }
    // in the driver, the URL's parameters win too
    for (var pair : parts.length > 1 ? parts[1].split("&") : new String[0]) {
      var sides = pair.split("=", 2);
      if (!pair.isEmpty()) parameters.put(sides[0], sides.length > 1 ? URLDecoder.decode(sides[1], UTF_8) : "true");
    }
    PLUG_INS.forEach(
        name -> require(!parameters.containsKey(name), "the sidecar cannot use the driver's %s; " + REMEDY, name));
    parameters.computeIfPresent("ssl",
        (name, value) -> value.toString().isEmpty() || Boolean.parseBoolean(value.toString()) ? "true" : null);
    var factory = String.valueOf(parameters.remove("sslfactory"));
    require(factory.matches("null|.*\\.(LibPQ|NonValidating|DefaultJavaSSL)Factory"),
        "the sidecar cannot use the driver's sslfactory; " + REMEDY);
    if (factory.endsWith("DefaultJavaSSLFactory"))
      parameters.putAll(Map.of("sslrootcert", "system", "sslmode", "verify-full"));
    if (factory.endsWith("NonValidatingFactory") && "true".equals(parameters.remove("ssl")))
      parameters.putIfAbsent("sslmode", "require");
    parameters.keySet().removeAll(List.of("ApplicationName", "options", "currentSchema", "sslResponseTimeout"));
    // the sidecar writes, whichever server the application prefers
    if (parameters.remove("targetServerType") != null || parts[0].contains(","))
      parameters.put("target_session_attrs", "read-write");
    return parts[0]
        + parameters.entrySet().stream().filter(it -> it.getValue() != null && !it.getValue().toString().isEmpty())
            .map(it -> it.getKey() + "=" + URLEncoder.encode(it.getValue().toString(), UTF_8).replace("+", "%20"))
            .collect(Collectors.joining("&", "?", ""));
  }

  private Object setting(String... names) {
    return Stream.of(names).filter(settings::isReadableProperty).findFirst().map(settings::getPropertyValue)
        .orElse(null);
  }

  /** A class of its own, because the application may use another pool. */
  private static final class Hikari {
    static DataSource unwrap(DataSource source) {
      return DataSourceUnwrapper.unwrap(source, HikariConfigMXBean.class, HikariDataSource.class);
    }
  }
}
