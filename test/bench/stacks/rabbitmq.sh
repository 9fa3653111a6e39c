# One node of the cluster. On their first boot, the others wait for mq-1.
cat > /tmp/rabbitmq.conf <<END
cluster_formation.peer_discovery_backend = classic_config
cluster_formation.classic_config.nodes.1 = rabbit@mq-1
cluster_partition_handling = pause_minority
net_ticktime = 2
loopback_users = none
log.file = false
END
echo '[rabbitmq_stomp].' > /tmp/plugins
echo cookie > "$HOME/.erlang.cookie" && chmod 600 "$HOME/.erlang.cookie"
export RABBITMQ_CONFIG_FILE=/tmp/rabbitmq.conf RABBITMQ_ENABLED_PLUGINS_FILE=/tmp/plugins
export RABBITMQ_MNESIA_BASE=/data RABBITMQ_LOG_BASE=/tmp
[ -d "/data/rabbit@$HOSTNAME" ] || sleep $((2 * SPLITBRAIN_INDEX - 2))
exec /usr/lib/rabbitmq/bin/rabbitmq-server
