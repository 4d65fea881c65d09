package malote.internal.sidecar;

import static malote.internal.Failure.require;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The properties that concern the sidecar. Null selects a default that depends on the circumstances. */
public record Settings(Boolean isEnabled, Boolean isDevelopment, String command, String store, String transport,
    List<String> options,
    Duration startTimeout, String secrets, String path, String listen, Path endpointFile, boolean isServlet) {
  static final List<String> NAMES =
      List.of("listen", "path", "service", "transaction-manager", "webhook-secrets", "sidecar.command",
          "sidecar.development", "sidecar.enabled", "sidecar.options", "sidecar.start-timeout", "sidecar.store",
          "sidecar.transport");

  public static Settings read(Environment environment, boolean isServlet) {
    refuseUnknown(environment);
    var binder = Binder.get(environment);
    return new Settings(binder.bind("malote.sidecar.enabled", Boolean.class).orElse(null),
        binder.bind("malote.sidecar.development", Boolean.class).orElse(null),
        text(binder, "malote.sidecar.command"), text(binder, "malote.sidecar.store"),
        text(binder, "malote.sidecar.transport"),
        binder.bind("malote.sidecar.options", Bindable.listOf(String.class)).orElse(List.of()),
        binder.bind("malote.sidecar.start-timeout", Duration.class).orElse(Duration.ofMinutes(2)),
        binder.bind("malote.webhook-secrets", String.class).orElse(null),
        binder.bind("malote.path", String.class).orElse("/events"),
        text(binder, "malote.listen"), endpointFile(environment), isServlet);
  }

  /** Where `malote dev` reads the endpoint's URL. Null if the URL that it assumes, without a context path, is right. */
  private static Path endpointFile(Environment environment) {
    var file = environment.getProperty("MALOTE_DEV_ENDPOINT_FILE");
    var contextPath = text(Binder.get(environment), "server.servlet.context-path");
    return file == null || contextPath == null || contextPath.equals("/") ? null : Path.of(file);
  }

  /** The environment's variables are exempt, because the command has further ones. */
  private static void refuseUnknown(Environment environment) {
    var prefix = ConfigurationPropertyName.of("malote");
    var known = NAMES.stream().map(prefix::append).toList();
    for (var source : ConfigurationPropertySources.from(((ConfigurableEnvironment) environment).getPropertySources())) {
      if (!(source instanceof IterableConfigurationPropertySource names)
          || source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource)
        continue;
      // an empty section of YAML is a property too
      names.stream().filter(name -> prefix.isAncestorOf(name) && known.stream().noneMatch(name::isAncestorOf))
          .forEach(name -> require(known.contains(name) || known.contains(name.getParent()),
              "the property %s is unknown; those under malote are %s", name, NAMES));
    }
  }

  private static String text(Binder binder, String name) {
    var value = binder.bind(name, String.class).orElse("");
    return value.isBlank() ? null : value;
  }

  /** Omits the secrets and the URLs. */
  @Override
  public String toString() { return "Settings"; }
}
