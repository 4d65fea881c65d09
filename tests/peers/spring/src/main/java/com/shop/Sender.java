package com.shop;

import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.messaging.support.MessageBuilder;

/** Sends two events of different classes to the default topic. */
@EnableAutoConfiguration
public class Sender {
  private final KafkaTemplate<String, Object> kafka;

  Sender(KafkaTemplate<String, Object> kafka) {
    this.kafka = kafka;
  }

  public static void main(String[] args) {
    try (var context = SpringApplication.run(Sender.class, args)) {
      List.of(new OrderPlaced("o1", 1), new OrderPaid("o1", 2)).forEach(context.getBean(Sender.class)::send);
    }
  }

  private void send(Object event) {
    var message = MessageBuilder.withPayload(event).setHeader(KafkaHeaders.KEY, "o1").setHeader("tenant-id", "t1");
    kafka.send(message.build()).join();
  }
}
