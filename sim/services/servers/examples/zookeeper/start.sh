echo "$SPLITBRAIN_INDEX" >/data/myid
cat >/data/zoo.cfg <<END
dataDir=/data
clientPort=2181
tickTime=500
initLimit=10
syncLimit=4
preAllocSize=64
admin.enableServer=false
server.1=zookeeper-1:2888:3888
server.2=zookeeper-2:2888:3888
server.3=zookeeper-3:2888:3888
END
for jar in zookeeper zookeeper-jute slf4j-api slf4j-simple metrics-core snappy-java commons-io; do
  classes="$classes:$JARS_DIR/$jar.jar"
done
exec java -Xmx128m -XX:-UsePerfData -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dzookeeper.jmx.log4j.disable=true \
  -cp "${classes#:}" org.apache.zookeeper.server.quorum.QuorumPeerMain /data/zoo.cfg
