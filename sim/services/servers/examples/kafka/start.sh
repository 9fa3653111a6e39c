# One KRaft node, which is both a broker and a controller.
mkdir -p /data/log

# This is the file that `kafka-storage format` writes. Writing it here saves starting another JVM.
if [ ! -s /data/log/meta.properties ]; then
  printf 'version=1\ncluster.id=AAECAwQFBgcICQoLDA0ODw\nnode.id=%s\n' "$SPLITBRAIN_INDEX" > /data/log/meta.properties
  sync
fi

cat > /data/server.properties <<END
process.roles=broker,controller
node.id=$SPLITBRAIN_INDEX
controller.quorum.voters=1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
listeners=PLAINTEXT://$HOSTNAME:9092,CONTROLLER://$HOSTNAME:9093
controller.listener.names=CONTROLLER
log.dirs=/data/log
min.insync.replicas=2
# These shorten a run.
broker.session.timeout.ms=3000
broker.heartbeat.interval.ms=500
group.initial.rebalance.delay.ms=0
offsets.topic.num.partitions=1
log.cleaner.enable=false
END

log=-Dorg.slf4j.simpleLogger
exec java -Xmx400m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp 'libs/*' \
  $log.defaultLogLevel=warn $log.log.state.change.logger=info $log.log.kafka.log=info \
  $log.log.org.apache.kafka.controller=info kafka.Kafka /data/server.properties
