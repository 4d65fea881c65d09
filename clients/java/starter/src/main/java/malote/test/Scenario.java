package malote.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static malote.internal.Failure.require;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import malote.Reply;
import malote.Saga;
import malote.SagaStatus;
import malote.cli.Executable;
import malote.internal.Members;
import malote.internal.payload.Json;
import malote.internal.payload.MessageType;
import malote.internal.saga.BoundFunction;
import malote.internal.saga.Instances;
import malote.internal.saga.Step;
import org.springframework.test.util.AopTestUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.util.function.ThrowingSupplier;
import tools.jackson.databind.JsonNode;

/**
 * A saga's inputs on virtual time. It needs no database, and no function runs. Each method returns a new scenario, so
 * tests can share a beginning.
 */
public final class Scenario<S> {
  private static final Supplier<String> COMMAND = SingletonSupplier.of(ThrowingSupplier.of(() -> {
    var own = System.getProperty("malote.sidecar.command", System.getenv("MALOTE_SIDECAR_COMMAND"));
    return own != null ? own : Executable.extract().toString();
  }));

  /**
   * The saga after the last input.
   *
   * @param sent the commands to other services, in order
   * @param published the end events
   * @param waiting the steps that are pending or stuck
   */
  public record Result<S>(SagaStatus status, String reason, S state, List<Object> sent, List<Object> published,
      List<String> waiting) {}

  private final Instances<S> saga;
  private final Json json;
  private final S state;
  private final List<Object> script;

  private Scenario(Instances<S> saga, S state, List<Object> script) {
    this.saga = saga;
    this.state = state;
    this.script = script;
    json = saga.json();
  }

  /** Begins with the saga's start. */
  public static <S> Scenario<S> of(Saga<S> saga, S state) {
    return new Scenario<>(AopTestUtils.getUltimateTargetObject(saga), state, List.of());
  }

  /** Fails with the problems that {@code malote saga check} finds. */
  public static void check(Saga<?> saga) {
    run(saga.document(), "check");
  }

  /** Answers a function without a result: "STEP" or "STEP.undo", followed by "#PART" for an element. */
  public Scenario<S> done(String step) {
    return done(step, null);
  }

  /** Answers a function with its result. A condition is "STEP.when", and takes a boolean. */
  public Scenario<S> done(String step, Object result) {
    var payload =
        function(step).isCondition() && result instanceof Boolean holds ? BoundFunction.verdict(holds) : result;
    return reply(partOf(step), function(step).message().replies().success(payload));
  }

  /** Answers a function with a refusal. */
  public Scenario<S> refuse(String step, String reason) {
    return reply(partOf(step), function(step).message().replies().refusal(reason));
  }

  /** Answers the command that awaits this {@link Reply} or message. */
  public Scenario<S> reply(Object reply) {
    return reply(null, reply);
  }

  /** Selects among several commands that await it, as "STEP" or "STEP#PART". */
  public Scenario<S> reply(String step, Object message) {
    var reply = MessageType.asReply(message);
    return then(Members.of("reply", reply.type(), "step", step, "payload", json.write(reply.payload()).tree()));
  }

  /** Sends a signal. */
  public Scenario<S> signal(Object signal) {
    return then(Map.of("signal", MessageType.of(signal.getClass()).type(), "payload", json.writeStable(signal).tree()));
  }

  /** Lets time pass, which fires deadlines and retries. */
  public Scenario<S> advance(Duration time) {
    return then(Map.of("advance", Step.duration(time)));
  }

  /** Requests compensation, as {@link Saga#cancel} does. */
  public Scenario<S> cancel() {
    return then(Map.of("cancel", true));
  }

  /** Compensates as an operator does, also after the pivot. */
  public Scenario<S> compensate() {
    return then(Map.of("compensate", true));
  }

  /** Fails for an input that nothing awaits. */
  public Result<S> run() {
    var output = play();
    return new Result<>(SagaStatus.valueOf(output.get("status").stringValue().toUpperCase(Locale.ROOT)),
        output.path("reason").stringValue(null),
        json.read(json.parse(output.get("state").stringValue()), saga.stateType()), messages(output.get("sent")),
        messages(output.get("published")), output.get("waiting").valueStream().map(JsonNode::stringValue).toList());
  }

  /** Answers each empty compensation after the input that causes it. Only a run shows which input that is. */
  private JsonNode play() {
    var functions = saga.definition().functions();
    var all = new ArrayList<>(script);
    var end = functions.values().stream().anyMatch(BoundFunction::isEmpty) ? Math.min(1, all.size()) : all.size();
    for (var seen = 0;;) {
      var scenario = json.text(Map.of("state", json.writeStable(state).tree(), "script", all.subList(0, end)));
      var output = json.parse(run(saga.document(), "test", scenario));
      var answers = output.get("sent").valueStream().skip(seen).distinct()
          .filter(sent -> functions.containsKey(typeOf(sent)) && functions.get(typeOf(sent)).isEmpty())
          .map(sent -> Map.of("reply", typeOf(sent) + ".done", "step", sent.get("step"))).toList();
      all.addAll(end, answers);
      if (end == all.size()) return output;
      end += Math.max(1, answers.size());
      seen = output.get("sent").size();
    }
  }

  private List<Object> messages(JsonNode rows) {
    return rows.valueStream().filter(row -> !saga.definition().functions().containsKey(typeOf(row)))
        .<Object>map(row -> json.read(json.parse(row.get("payload").stringValue()),
            saga.definition().sent().get(typeOf(row)).body()))
        .toList();
  }

  private BoundFunction function(String step) {
    var function = saga.definition().function(step.split("#")[0]);
    require(function != null && function.message().replies() != null,
        "the saga has no function %s; answer a command with reply", step);
    return function;
  }

  private Scenario<S> then(Object entry) {
    var longer = new ArrayList<>(script);
    longer.add(entry);
    return new Scenario<>(saga, state, longer);
  }

  /** Only a part needs its step, since each function has its own reply types. */
  private static String partOf(String step) {
    return step.contains("#") ? step.replace(".undo#", "#") : null;
  }

  private static String typeOf(JsonNode message) { return message.get("type").stringValue(); }

  private static String run(String document, String subcommand, String... scenario) {
    try {
      var file = Files.writeString(Files.createTempFile("malote", ".saga.json"), document);
      var errors = Files.createTempFile("malote", ".log");
      try {
        var builder =
            new ProcessBuilder(COMMAND.get(), "saga", subcommand, file.toString()).redirectError(errors.toFile());
        if (scenario.length > 0) builder.command().addAll(List.of("-", "--json"));
        var process = builder.start();
        try (var input = process.getOutputStream()) {
          input.write(String.join("", scenario).getBytes(UTF_8));
        }
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.onExit().join().exitValue() != 0) throw new AssertionError(output + Files.readString(errors));
        return output;
      } finally {
        Files.delete(file);
        Files.delete(errors);
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
