package malote.internal.spring;

import java.util.Map;
import malote.internal.service.Transactions;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.BeanWrapperImpl;

/** Recognises the set-ups that choose a tenant when a transaction opens, which is before a handler can set one. */
final class Tenancy {
  private Tenancy() {}

  static void warnIfUsed(Transactions transactions) {
    var feature = transactions.isRouting() ? "a routing DataSource"
        : hasHibernateTenants(transactions.manager()) ? "Hibernate's multi-tenancy" : null;
    if (feature == null) return;
    LogFactory.getLog("malote").warn("the application has " + feature + ", but no MessageInterceptor. A handler's "
        + "transaction opens before the handler runs, so it uses the default tenant; set the tenant in such a bean");
  }

  private static boolean hasHibernateTenants(Object manager) {
    var bean = new BeanWrapperImpl(manager);
    return bean.isReadableProperty("entityManagerFactory.properties")
        && bean.getPropertyValue("entityManagerFactory.properties") instanceof Map<?, ?> properties
        && (properties.containsKey("hibernate.tenant_identifier_resolver")
            || properties.containsKey("hibernate.multi_tenant_connection_provider"));
  }
}
