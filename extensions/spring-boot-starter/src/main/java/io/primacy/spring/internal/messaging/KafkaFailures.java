package io.primacy.spring.internal.messaging;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.jspecify.annotations.Nullable;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.BatchInterceptor;
import org.springframework.kafka.listener.CompositeBatchInterceptor;
import org.springframework.kafka.listener.CompositeRecordInterceptor;
import org.springframework.kafka.listener.RecordInterceptor;

/**
 * Reports the exceptions of a Kafka listener before its container delivers the records again. The
 * application's own interceptors and error handler stay in place.
 */
final class KafkaFailures<K, V> implements RecordInterceptor<K, V>, BatchInterceptor<K, V> {

  interface Observer {
    void failed(Exception failure);
  }

  private final Observer observer;

  private KafkaFailures(Observer observer) {
    this.observer = observer;
  }

  /** Call this before the container starts. */
  static <K, V> void observe(AbstractMessageListenerContainer<K, V> container, Observer observer) {
    KafkaFailures<K, V> failures = new KafkaFailures<>(observer);
    RecordInterceptor<K, V> records = container.getRecordInterceptor();
    container.setRecordInterceptor(
        records == null ? failures : new CompositeRecordInterceptor<>(records, failures));
    BatchInterceptor<K, V> batches = container.getBatchInterceptor();
    container.setBatchInterceptor(
        batches == null ? failures : new CompositeBatchInterceptor<>(batches, failures));
  }

  @Override
  public @Nullable ConsumerRecord<K, V> intercept(
      ConsumerRecord<K, V> record, Consumer<K, V> consumer) {
    return record;
  }

  @Override
  public @Nullable ConsumerRecords<K, V> intercept(
      ConsumerRecords<K, V> records, Consumer<K, V> consumer) {
    return records;
  }

  @Override
  public void failure(ConsumerRecord<K, V> record, Exception failure, Consumer<K, V> consumer) {
    observer.failed(failure);
  }

  @Override
  public void failure(ConsumerRecords<K, V> records, Exception failure, Consumer<K, V> consumer) {
    observer.failed(failure);
  }
}
