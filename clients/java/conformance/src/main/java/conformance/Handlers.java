package conformance;

import static malote.SagaPath.reply;
import static malote.SagaPath.state;

import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import malote.EffectHandler;
import malote.Emits;
import malote.Malote;
import malote.MessageHandler;
import malote.Pending;
import malote.Saga;
import malote.SagaStatus;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.annotation.Transactional;

@Emits(value = {Job.Done.class, Job.Blob.class}, terminal = true)
@Emits(value = Job.Due.class, mustLeadTo = Job.Done.class, within = "30s")
@Emits(Job.Batch.class)
class Handlers {
  private final Steps steps;

  Handlers(Steps steps) { this.steps = steps; }

  @Bean
  static Saga<Job.State> saga(Malote malote) {
    return malote.saga("job", 1, Job.State.class, "key")
        .waitFor("signal", Job.Signal.class, Duration.ofHours(1)).whenDone("number", reply("number"))
        .whenDone("id", state("id"))
        .onEnd(SagaStatus.COMPLETED, Job.Done.class).build();
  }

  @MessageHandler(emits = {Job.Done.class, Job.Due.class})
  @Transactional
  void event(Job.Event job) throws Exception { steps.run(job, job.steps()); }

  @MessageHandler(emits = {Job.Done.class, Job.Due.class})
  void batch(Job.Batch job) throws Exception { steps.run(job, job.steps()); }

  @MessageHandler
  void empty(Job.Empty event) {}

  @MessageHandler
  void bytes(Job.Opaque event) throws Exception {
    var key = HexFormat.of().formatHex(event.bytes().data()) + " " + event.bytes().contentType();
    steps.run(new Job.Plain(event.bytes().key(), key, 0, List.of()), List.of("write"));
  }

  @EffectHandler(emits = {Job.Done.class, Job.Due.class})
  Callable<?> effect(Job.Effect job, String key) throws IOException {
    var answer = Steps.ask(job, key);
    return () -> {
      steps.run(job, answer);
      return null;
    };
  }

  @MessageHandler
  Object command(Job.Do job) throws Exception { return answer(job, job.steps()); }

  @MessageHandler
  Object undo(Job.Undo job) throws Exception { return answer(job, job.steps()); }

  @EffectHandler
  Callable<?> call(Job.Call job, String key) throws IOException {
    var answer = Steps.ask(job, key);
    return () -> answer(job, answer);
  }

  private Object answer(Job job, List<String> names) throws Exception {
    steps.run(job, names);
    if (job.number() == 0) return new Pending(job.key());
    return job.number() < 0 ? new Job.Refused(job.id(), job.key(), job.number())
        : new Job.Accepted(job.id(), job.key(), job.number());
  }
}
