import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/** Sends 10 records a second from 4 s to 18 s, with each `acks` to a topic of its own, and then reads them back. */
public class Producers {
  static final String SERVERS = "kafka-1:9092,kafka-2:9092,kafka-3:9092";
  static final long START = System.currentTimeMillis();

  static long now() { return System.currentTimeMillis() - START; }

  /** Returns when each record was acknowledged. */
  static Map<Integer, Long> produce(String topic, String acks) throws Exception {
    var acknowledged = new ConcurrentHashMap<Integer, Long>();
    Map<String, Object> settings = Map.of(
        "bootstrap.servers", SERVERS, "acks", acks, "request.timeout.ms", 2000, "enable.idempotence", false);
    try (var producer = new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer())) {
      for (int next = 0; next < 140; next++) {
        int value = next;
        Thread.sleep(Math.max(0, 4000 + 100 * value - now()));
        producer.send(new ProducerRecord<>(topic, value), (offset, error) -> {
          if (error == null) acknowledged.put(value, now());
        });
      }
    }
    return acknowledged;
  }

  static List<Integer> consume(String topic) {
    var values = new ArrayList<Integer>();
    var partition = new TopicPartition(topic, 0);
    Map<String, Object> settings = Map.of("bootstrap.servers", SERVERS, "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(settings, new IntegerDeserializer(), new IntegerDeserializer())) {
      consumer.assign(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      while (consumer.position(partition) < end)
        consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
    }
    return values;
  }

  /** Returns how many acknowledged records were lost. */
  static long measure(Admin admin, String acks) throws Exception {
    String topic = "acks-" + acks;
    admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1, 2, 3))))).all().get();
    var acknowledged = produce(topic, acks);
    Thread.sleep(500); // Until the last record is replicated.
    var values = consume(topic);
    long lost = acknowledged.keySet().stream().filter(value -> !values.contains(value)).count();
    var times = acknowledged.values().stream().sorted().toList();
    long outage = 0;
    for (int at = 1; at < times.size(); at++) outage = Math.max(outage, times.get(at) - times.get(at - 1));
    System.out.printf("acks=%s: %d of %d lost, %d duplicates, at most %d ms between acknowledgements%n",
        acks, lost, times.size(), values.size() - Set.copyOf(values).size(), outage);
    return lost;
  }

  public static void main(String[] arguments) throws Exception {
    var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", SERVERS));
    while (admin.describeCluster().nodes().get().size() < 3) Thread.sleep(100);
    var acksOne = new FutureTask<>(() -> measure(admin, "1"));
    new Thread(acksOne).start();
    var line = "{\"always\": \"acks=all loses no record\", \"holds\": %b}\n".formatted(measure(admin, "all") == 0);
    acksOne.get();
    Files.writeString(Path.of(System.getenv("SPLITBRAIN_ASSERTIONS")), line, StandardOpenOption.APPEND);
    Thread.sleep(Long.MAX_VALUE);
  }
}
