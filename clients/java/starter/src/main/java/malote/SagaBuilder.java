package malote;

import static malote.internal.Failure.require;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import malote.Functions.Action;
import malote.Functions.Action2;
import malote.Functions.Action3;
import malote.Functions.Call;
import malote.Functions.Call2;
import malote.Functions.Call3;
import malote.internal.payload.MessageType;
import malote.internal.saga.Draft;
import malote.internal.saga.SagaFunction;
import malote.internal.saga.Step;
import malote.internal.saga.Step.Kind;

/**
 * Lists a saga's steps in order. An option, such as {@link #within} or {@link #pivot}, applies to the last step. Those
 * that a compensation has too must precede the step's undo; see {@link #undoOptions}.
 *
 * <p>A <i>step</i> function runs in a transaction that commits once. An <i>effect</i> runs outside any, and may be
 * repeated with the same idempotency key. {@link Refuse} refuses either, and the saga then undoes its earlier steps.
 * Any other exception is retried, and finally makes the saga stuck. To reply later, a function or its undo returns
 * {@link Pending}.
 */
public final class SagaBuilder<S> extends StepOptions<SagaBuilder<S>> {
  private final Class<S> state;
  private final Draft draft;
  private final Function<Draft, Saga<S>> register;
  private List<Step> group;
  private Step last;
  private boolean isBuilt;

  /** @hidden */
  public SagaBuilder(Class<S> state, Draft draft, Function<Draft, Saga<S>> register) {
    this.state = state;
    this.draft = draft;
    this.register = register;
  }

  /** Adds a function that does not change the state. A lambda that visibly ends with a result or a future is refused. */
  public SagaBuilder<S> step(String name, Action<S> function) {
    return add(name, SagaFunction.step(state, function));
  }

  /** Adds a function that returns a record with the fields that it changes, or the whole state. */
  public <R> SagaBuilder<S> step(String name, Class<R> result, Call<S, R> function) {
    return step(name, state, result, function);
  }

  /** Adds a function that reads only the fields of {@code input}. Without changes, its result is {@code Void}. */
  public <I, R> SagaBuilder<S> step(String name, Class<I> input, Class<R> result, Call<I, R> function) {
    return add(name, SagaFunction.step(input, result, function));
  }

  /** Adds a call to another system. Before the pivot, it needs an undo or {@link #nothingToUndo}. */
  public SagaBuilder<S> effect(String name, Action2<S, String> function) {
    return add(name, SagaFunction.effect(state, function));
  }

  /** Adds an effect with a result, as for a step. */
  public <R> SagaBuilder<S> effect(String name, Class<R> result, Call2<S, String, R> function) {
    return effect(name, state, result, function);
  }

  /** Adds an effect with its own input, as for a step. */
  public <I, R> SagaBuilder<S> effect(String name, Class<I> input, Class<R> result, Call2<I, String, R> function) {
    return add(name, SagaFunction.effect(input, result, function));
  }

  /** Adds a step for each item of a list, also a repeated one, or for each key of a map. */
  public <E> SagaBuilder<S> stepForEach(String name, SagaPath list, Class<E> element, Action2<S, E> function) {
    return add(name, SagaFunction.stepForEach(state, element, function)).forEach(list);
  }

  /** The same with a result, which needs a mapping such as {@code whenDone("bins[part]", reply("bin"))}. */
  public <E, R> SagaBuilder<S> stepForEach(String name, SagaPath list, Class<E> element, Class<R> result,
      Call2<S, E, R> function) {
    return add(name, SagaFunction.stepForEach(state, element, result, function)).forEach(list);
  }

  /** Adds an effect for each element, with a key of its own. */
  public <E> SagaBuilder<S> effectForEach(String name, SagaPath list, Class<E> element,
      Action3<S, E, String> function) {
    return add(name, SagaFunction.effectForEach(state, element, function)).forEach(list);
  }

  /** The same with a result. */
  public <E, R> SagaBuilder<S> effectForEach(String name, SagaPath list, Class<E> element, Class<R> result,
      Call3<S, E, String, R> function) {
    return add(name, SagaFunction.effectForEach(state, element, result, function)).forEach(list);
  }

  /** Sends a {@link Command}, and waits for its reply. The step has the name of the command's type. */
  public SagaBuilder<S> send(Class<?> command) {
    return send(null, command);
  }

  /** Sends a command in a named step. */
  public SagaBuilder<S> send(String name, Class<?> command) {
    return add(new Step(Kind.COMMAND, name, MessageType.ofCommand(command)));
  }

  /** Waits for a {@link Saga#signal}; an early one is kept. A missed deadline counts as a refusal. */
  public SagaBuilder<S> waitFor(String name, Class<?> signal, Duration within) {
    require(within != null, "the wait %s needs a deadline", name);
    add(new Step(Kind.WAIT, name, MessageType.of(signal))).last.within = within;
    return this;
  }

  /** Names the signal that refuses the last wait. */
  public SagaBuilder<S> refusedBy(Class<?> signal) {
    target("refusedBy", Kind.WAIT).refusedBy = MessageType.of(signal);
    return this;
  }

  /** Waits for a fixed time. */
  public SagaBuilder<S> sleep(String name, Duration time) {
    add(new Step(Kind.SLEEP, name, null)).last.within = time;
    return this;
  }

  /** Runs the steps that {@code steps} adds at the same time. All of them get the state from before the group. */
  public SagaBuilder<S> parallel(Consumer<SagaBuilder<S>> steps) {
    require(group == null, "parallel groups cannot be nested");
    group = new ArrayList<>();
    last = null;
    steps.accept(this);
    draft.stages.add(new Draft.Stage(group, true));
    group = null;
    last = null;
    return this;
  }

  /** Compensates the last step. It sees that step's result, unless the step has never committed. */
  public SagaBuilder<S> undo(Action<S> function) {
    return addUndo(SagaFunction.step(state, function));
  }

  /** Compensates the last step, with its own input and result. */
  public <I, R> SagaBuilder<S> undo(Class<I> input, Class<R> result, Call<I, R> function) {
    return addUndo(SagaFunction.step(input, result, function));
  }

  /** Compensates the last effect. The key is the undo's own; see also {@link Metadata#effectKey}. */
  public SagaBuilder<S> undo(Action2<S, String> function) {
    return addUndo(SagaFunction.effect(state, function));
  }

  /** Compensates the last effect, with its own input and result. */
  public <I, R> SagaBuilder<S> undo(Class<I> input, Class<R> result, Call2<I, String, R> function) {
    return addUndo(SagaFunction.effect(input, result, function));
  }

  /** Compensates the last command with another. Of several, the first whose condition in {@link #undoOptions} holds is sent. */
  public SagaBuilder<S> undo(Class<?> command) {
    target("a command as its undo", Kind.COMMAND).undos
        .add(new Step(Kind.COMMAND, null, MessageType.ofCommand(command)));
    return this;
  }

  /** Compensates {@link #stepForEach}. It may also run for an element whose call has never committed. */
  public <E> SagaBuilder<S> undoForEach(Class<E> element, Action2<S, E> function) {
    return addUndo(SagaFunction.stepForEach(state, element, function));
  }

  /** The same with a result, or with {@link Pending}. */
  public <E, R> SagaBuilder<S> undoForEach(Class<E> element, Class<R> result, Call2<S, E, R> function) {
    return addUndo(SagaFunction.stepForEach(state, element, result, function));
  }

  /** Compensates {@link #effectForEach}. */
  public <E> SagaBuilder<S> undoForEach(Class<E> element, Action3<S, E, String> function) {
    return addUndo(SagaFunction.effectForEach(state, element, function));
  }

  /** The same with a result, or with {@link Pending}. */
  public <E, R> SagaBuilder<S> undoForEach(Class<E> element, Class<R> result, Call3<S, E, String, R> function) {
    return addUndo(SagaFunction.effectForEach(state, element, result, function));
  }

  /** Sets options of the last undo, as in {@code undoOptions(undo -> undo.within(limit))}. */
  public SagaBuilder<S> undoOptions(Consumer<UndoOptions> options) {
    var undos = target("undoOptions", Kind.COMMAND, Kind.FUNCTION).undos;
    require(!undos.isEmpty(), "%s has no undo for undoOptions", last);
    options.accept(new UndoOptions(undos.get(undos.size() - 1)));
    return this;
  }

  /** States that the last step needs no compensation. */
  public SagaBuilder<S> nothingToUndo() {
    target("nothingToUndo", Kind.COMMAND, Kind.FUNCTION).hasNothingToUndo = true;
    return this;
  }

  /** Makes the last step the point of no return: once it has succeeded, the saga only goes forward. */
  public SagaBuilder<S> pivot() {
    target("pivot", Kind.COMMAND, Kind.FUNCTION).isPivot = true;
    return this;
  }

  /** Lets the saga continue after a refusal of the last step, or after the last wait's deadline. */
  public SagaBuilder<S> optional() {
    target("optional", Kind.COMMAND, Kind.FUNCTION, Kind.WAIT).isOptional = true;
    return this;
  }

  /** Leaves the last step out unless a function of the state holds. That runs as a step of its own, NAME.when. */
  public SagaBuilder<S> onlyIf(Predicate<S> condition) {
    withoutCondition().condition = SagaFunction.condition(state, condition);
    return this;
  }

  /**
   * Sends the last step once for each distinct element, which its fields read as {@link SagaPath#part}. To run a function
   * for repeated elements too, use {@link #stepForEach}.
   */
  public SagaBuilder<S> forEach(SagaPath list) {
    target("forEach", Kind.COMMAND, Kind.FUNCTION).each = list.toString();
    return this;
  }

  /** Names the field that identifies an element of the last step. A command for each object of a list needs it. */
  public SagaBuilder<S> by(String field) {
    target("by", Kind.COMMAND, Kind.FUNCTION).by = field;
    return this;
  }

  /** Gives the last function's name in earlier versions, whose instances then run it. */
  public SagaBuilder<S> renamedFrom(String name) {
    target("renamedFrom", Kind.FUNCTION).renamedFrom = name;
    return this;
  }

  /** Publishes an event in the transaction that ends the saga with this status. {@link #field} may follow. */
  public SagaBuilder<S> onEnd(SagaStatus status, Class<?> event) {
    require(status.hasEnded() && !draft.endEvents.containsKey(status), "onEnd takes each final status once");
    last = new Step(Kind.END_EVENT, null, MessageType.of(event));
    draft.endEvents.put(status, last);
    return this;
  }

  /** Runs a function shortly after each end, in a transaction that commits once. It cannot refuse. */
  public SagaBuilder<S> onEnd(Action2<S, Ending> function) {
    require(draft.endFunction == null, "a saga has one end function");
    draft.endFunction = SagaFunction.end(state, function);
    last = null;
    return this;
  }

  /** Gives an optional field of the state a value if it is null at the start. */
  public SagaBuilder<S> withDefault(String field, Object value) {
    require(value != null, "the default of %s cannot be null", field);
    draft.defaults.put(field, checked(value));
    return this;
  }

  /** Makes the idempotency keys of effects differ between installations. Set it in every new saga with an effect. */
  public SagaBuilder<S> uniqueKeys() {
    draft.hasUniqueKeys = true;
    return this;
  }

  /** Makes this version's instances run its own functions, instead of those of the highest version. */
  public SagaBuilder<S> ownFunctions() {
    draft.hasOwnFunctions = true;
    return this;
  }

  /** Checks that the state and the messages fit together, and registers the saga. Call it while the beans are created. */
  public Saga<S> build() {
    require(group == null && !isBuilt, "call build once, and outside parallel");
    isBuilt = true;
    return register.apply(draft);
  }

  @Override
  Step target(String option, Kind... kinds) {
    require(last != null && !isBuilt, "%s must follow a step, before build, and not a parallel group", option);
    return last.accepting(option, kinds);
  }

  @Override
  SagaBuilder<S> self() { return this; }

  private SagaBuilder<S> add(String name, SagaFunction function) { return add(Step.of(name, function)); }

  private SagaBuilder<S> add(Step step) {
    require(!isBuilt, "%s follows build", step);
    last = step;
    if (group == null) draft.stages.add(new Draft.Stage(List.of(step), false));
    else group.add(step);
    return this;
  }

  private SagaBuilder<S> addUndo(SagaFunction undo) {
    var function = target("a function as its undo", Kind.FUNCTION).function;
    require(last.undos.isEmpty(), "%s takes one undo; decide within its function", last);
    require(function.isEffect() == undo.isEffect(),
        "the undo of %s must take an idempotency key if, and only if, that is an effect", last);
    require(function.element() == undo.element(), "%s and its undo must take the same element, or none", last);
    last.undos.add(Step.of(last.name, undo));
    return this;
  }
}
