package malote.internal.saga;

import static malote.internal.Failure.require;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import malote.internal.Members;
import malote.internal.service.Declaration;
import org.apache.commons.logging.LogFactory;

/** All versions of a service's sagas. Each type is handled by the function of the highest version that has its step. */
public final class Versions {
  /** By name, from the lowest version up. */
  private final Map<String, List<Definition>> sagas = new TreeMap<>();
  private final Map<String, BoundFunction> highest = new TreeMap<>();

  public void add(Definition added) {
    var versions = sagas.computeIfAbsent(added.draft.name, name -> new ArrayList<>());
    require(versions.stream().noneMatch(it -> it.draft.version == added.draft.version),
        "version %d of the saga %s is built twice", added.draft.version, added.draft.name);
    versions.add(added);
    versions.sort(Comparator.comparingInt(it -> it.draft.version));
  }

  public void declare(Declaration types) {
    for (var saga : all()) {
      highest.replaceAll((type, function) -> follow(function, saga));
      saga.functions.forEach((type, function) -> {
        var lower = highest.put(type, function);
        require(lower == null || lower.saga.draft.name.equals(saga.draft.name),
            "two sagas use the type %s; rename a step", type);
      });
    }
    highest.values().forEach(function -> function.declare(types));
    for (var saga : all()) {
      saga.sent.forEach((type, message) -> {
        if (!saga.functions.containsKey(type)) Declaration.allowOmitted(types.emit(message), saga.omitted.get(type));
      });
      var replaced = new ArrayList<String>();
      for (var function : saga.functions.values()) {
        var running = highest.get(function.message().type());
        check(function, running);
        if (saga.draft.hasOwnFunctions) types.addForVersion(saga.draft.version, function.handler());
        else
          if (!function.isEmpty() && function.renamedTo == null && !function.function.hasSameCode(running.function))
            replaced.add(function.step);
      }
      if (!replaced.isEmpty()) {
        LogFactory.getLog("malote").warn("the instances of " + saga.draft.name + " version " + saga.draft.version
            + " run a higher version's functions for " + replaced + "; to run its own, add ownFunctions()");
      }
    }
  }

  public List<Map<String, Object>> documents() { return all().stream().map(it -> it.document).toList(); }

  /** The member "saga_options" of the declaration. */
  public Map<String, Object> options() {
    var options = new TreeMap<String, Object>();
    sagas.forEach((name, versions) -> {
      var renamed = new TreeMap<String, String>();
      highest.values().stream()
          .filter(it -> it.saga.draft.name.equals(name) && it.renamedTo != null
              && it.message().type().equals(it.message().topic()))
          .forEach(it -> renamed.put(it.step, it.renamedTo));
      var own = versions.stream().filter(it -> it.draft.hasOwnFunctions).map(it -> it.draft.version).toList();
      options.putAll(Members.of(name, Members.of("own_functions", own, "renamed", renamed)));
    });
    return options;
  }

  /** The member "saga_states". */
  public Map<String, Map<String, Object>> states() {
    var states = new TreeMap<String, Map<String, Object>>();
    for (var saga : all()) {
      var entry = new LinkedHashMap<String, Object>(saga.nestedSchema == null ? Map.of() : saga.nestedSchema);
      // the document does not tell a real undo from an empty one
      var undos = saga.functions.values().stream().filter(it -> it.isUndo() && it.renamedTo == null).toList();
      if (!undos.isEmpty())
        entry.put("x-malote-undos", undos.stream().filter(it -> !it.isEmpty()).map(it -> it.message().type()).toList());
      var nullable = saga.mappings.unknownDefaults();
      if (!nullable.isEmpty() && !saga.functions.isEmpty()) entry.put("x-malote-nullable", nullable);
      if (!entry.isEmpty())
        states.computeIfAbsent(saga.draft.name, name -> new TreeMap<>()).put("" + saga.draft.version, entry);
    }
    return states;
  }

  boolean hasHigher(Draft saga) {
    return sagas.get(saga.name).stream().anyMatch(it -> it.draft.version > saga.version);
  }

  /** The name that a step of the version {@code from} has in {@code to}. */
  String renamed(String step, int from, Draft to) {
    var name = step;
    for (var saga : sagas.get(to.name)) {
      for (var other : saga.draft.steps()) {
        if (name.equals(other.renamedFrom) && from < saga.draft.version && saga.draft.version <= to.version)
          name = other.name();
      }
    }
    return name;
  }

  private List<Definition> all() { return sagas.values().stream().flatMap(List::stream).toList(); }

  /** A fix must reach the oldest instances too, so a former name follows its step through all later versions. */
  private static BoundFunction follow(BoundFunction function, Definition later) {
    var successor = later.functions.get(function.ownType());
    if (function.renamedTo == null || successor == null || !later.draft.name.equals(function.saga.draft.name))
      return function;
    return successor.under(function.name());
  }

  private static void check(BoundFunction own, BoundFunction running) {
    var type = own.message().type();
    var saga = own.saga.draft;
    require(own.isEmpty() || saga.hasOwnFunctions || !running.isEmpty(),
        "version %d needs %s; keep the step's undo, rename the step, or add ownFunctions() to that version",
        saga.version, type);
    // a type has one declaration, which says how the sidecar treats it
    var mayDiffer = !saga.hasOwnFunctions && !running.saga.draft.hasOwnFunctions;
    require(
        own.isCondition() == running.isCondition()
            && (own.message().replies() == null) == (running.message().replies() == null)
            && (mayDiffer || own.function.isEffect() == running.function.isEffect()),
        "%s is another kind of function in version %d than in version %d; rename the step", type, saga.version,
        running.saga.draft.version);
  }
}
