package malote.internal.service;

import org.springframework.beans.BeanWrapperImpl;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Spring binds an entity manager to a web request, and makes Hibernate hold its connection from first use to the end. */
final class OpenInView {
  private OpenInView() {}

  /** Returns this thread's connections to the pool. Hibernate takes another when it needs one. Needs no transaction. */
  static boolean release() {
    var isReleased = true;
    for (var resource : TransactionSynchronizationManager.getResourceMap().values()) {
      if (resource instanceof EntityManagerHolder holder)
        isReleased &= release(holder.getEntityManager().getDelegate());
    }
    return isReleased;
  }

  /** By reflection, because the application may have another JPA provider. */
  private static boolean release(Object session) {
    try {
      var connection = new BeanWrapperImpl(session).getPropertyValue("jdbcCoordinator.logicalConnection");
      // the request may be reading a stream of results
      var resources = new BeanWrapperImpl(connection).getPropertyValue("resourceRegistry");
      if ((boolean) resources.getClass().getMethod("hasRegisteredResources").invoke(resources)) return false;
      connection.getClass().getMethod("manualDisconnect").invoke(connection);
      return true;
    } catch (ReflectiveOperationException | RuntimeException unsupported) {
      return false;
    }
  }
}
