package com.shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.messaging.handler.annotation.Header;

/** Prints the events of the default topic. Only a record's type header says which method gets it. */
@EnableAutoConfiguration
@KafkaListener(topics = "${spring.kafka.template.default-topic}", groupId = "${spring.kafka.template.default-topic}")
public class Listener {
  public static void main(String[] args) {
    SpringApplication.run(Listener.class, args);
  }

  @KafkaHandler
  void placed(OrderPlaced event, @Header("tenant-id") String tenant) {
    System.out.println("received " + event + " for " + tenant);
  }

  @KafkaHandler
  void paid(OrderPaid event, @Header("tenant-id") String tenant) {
    System.out.println("received " + event + " for " + tenant);
  }
}
