/* Which sockets may share a port. */
#include "../shim.h"

/* Linux's range. */
#define FIRST_EPHEMERAL_PORT 32768
#define EPHEMERAL_PORTS 28232

static bool overlap(const struct socket *socket, const struct socket *other) {
  if (other->local.address != 0) return serves(socket, other->local.address);
  if (socket->local.address != 0) return serves(other, socket->local.address);
  return (serves(socket, LOOPBACK) && serves(other, LOOPBACK)) ||
         (socket->family == AF_INET6 && other->family == AF_INET6);
}

static bool is_in_time_wait(const struct socket *socket) {
  EACH_TIME_WAIT(entry) {
    if (entry->local.port != socket->local.port || entry->until <= shared->steady) continue;
    bool may_share = (socket->options[REUSE_ADDRESS] && entry->reuses_address) ||
                     (socket->options[REUSE_PORT] && entry->reuses_port);
    if (!may_share && serves(socket, entry->local.address)) return true;
  }
  return false;
}

/* Both sockets need the option, and SO_REUSEADDR does not help against a listener. */
bool is_port_taken(const struct socket *socket) {
  EACH_SOCKET(other) {
    if (other == socket || other->kind != socket->kind || !other->has_port) continue;
    if (other->local.port != socket->local.port || !overlap(socket, other)) continue;
    bool reuses_address = socket->options[REUSE_ADDRESS] && other->options[REUSE_ADDRESS] && other->state != TCP_LISTEN;
    if (!reuses_address && !(socket->options[REUSE_PORT] && other->options[REUSE_PORT])) return true;
  }
  return socket->kind == SOCKET_STREAM && is_in_time_wait(socket);
}

static bool is_used(uint32_t port) {
  EACH_SOCKET(other)
    if (other->has_port && other->local.port == port) return true;
  return false;
}

void bind_any(struct socket *socket) {
  while (!socket->has_port) {
    socket->local.port = FIRST_EPHEMERAL_PORT + ++shared->network.last_port % EPHEMERAL_PORTS;
    socket->has_port = !is_used(socket->local.port) && !(socket->kind == SOCKET_STREAM && is_in_time_wait(socket));
  }
}

long bind_to(struct socket *socket, struct endpoint local) {
  if (local.address != 0 && !is_local(local.address) && local.address < INADDR_UNSPEC_GROUP) return -EADDRNOTAVAIL;
  if (socket->has_port || socket->state != TCP_CLOSE) return -EINVAL;
  uint32_t former_port = socket->local.port;
  socket->local = local;
  if (local.port != 0 && is_port_taken(socket)) {
    socket->local = (struct endpoint){0, former_port};
    return -EADDRINUSE;
  }
  socket->has_port = socket->is_port_named = local.port != 0;
  socket->is_address_named = local.address != 0;
  if (local.address == IPV6_LOOPBACK && socket->family == AF_INET6) socket->options[IPV6_ONLY] = true;
  bind_any(socket);
  return 0;
}
