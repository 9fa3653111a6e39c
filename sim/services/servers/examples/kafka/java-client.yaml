# The same fault with Kafka's own client, for both values of `acks`. It needs a JDK, and `--log-level info` shows its
# figures.
version: 2
name: With acks=all, Java's producer loses no record
services:
  kafka: { count: 3, command: [sh, start.sh] }
  producers:
    command: >-
      exec java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn
      -cp 'libs/*' Producers.java
duration: 20s
faults:
  - { at: 6s, for: 8s, bridge: [kafka-1, producers, [kafka-2, kafka-3]] }
