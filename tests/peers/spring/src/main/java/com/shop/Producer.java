package com.shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's client at its defaults: {@code Producer BOOTSTRAP TOPIC} sends each line {@code KEY ID VALUE} of its input. */
public final class Producer {
  private Producer() {
  }

  public static void main(String[] args) throws ExecutionException, InterruptedException {
    var text = new StringSerializer();
    try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", args[0]), text, text)) {
      for (var line : new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().toList()) {
        var fields = line.split(" ", 3);
        var record = new ProducerRecord<>(args[1], fields[0], fields[2]);
        record.headers().add("event-id", fields[1].getBytes(UTF_8));
        record.headers().add("event-type", "order.placed.v1".getBytes(UTF_8));
        record.headers().add("tenant-id", "t1".getBytes(UTF_8));
        producer.send(record).get();
      }
    }
  }
}
