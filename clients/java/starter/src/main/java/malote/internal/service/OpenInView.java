package malote.internal.service;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityNotFoundException;
import java.util.List;
import java.util.Map;
import org.apache.commons.logging.LogFactory;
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

  /**
   * Reloads this thread's entities, whose rows a saga's steps may have changed. Hibernate would otherwise write their
   * old values back with the request's next update.
   */
  static void refresh() {
    for (var resource : TransactionSynchronizationManager.getResourceMap().values()) {
      if (resource instanceof EntityManagerHolder holder && !refresh(holder.getEntityManager())) {
        LogFactory.getLog("malote")
            .warn("await could not reload the request's entities, so an update of one could undo "
                + "a step's writes; save pending changes before await, or set spring.jpa.open-in-view=false");
      }
    }
  }

  private static boolean refresh(EntityManager entities) {
    try {
      var session = new BeanWrapperImpl(entities.getDelegate());
      if (Boolean.TRUE.equals(session.getPropertyValue("dirty"))) return false;
      var loaded = (Map<?, ?>) session.getPropertyValue("persistenceContextInternal.entitiesByKey");
      for (var entity : List.copyOf(loaded.values())) {
        if (entities.contains(entity)) refresh(entities, entity);
      }
      return true;
    } catch (RuntimeException unsupported) {
      return false;
    }
  }

  private static void refresh(EntityManager entities, Object entity) {
    try {
      entities.refresh(entity);
    } catch (EntityNotFoundException deleted) {
      if (entities.contains(entity)) entities.detach(entity);
    }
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
