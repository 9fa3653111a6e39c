/* The table of Internet sockets, their readiness, and which of them gets a packet. */
#include "common.h"
#include <errno.h>

/* Linux's defaults. It grows the send buffer of a connection by itself. */
#define NEW_SEND_BUFFER 16384
#define GROWN_SEND_BUFFER 2626560
#define STREAM_RECEIVE_BUFFER 131072
#define DATAGRAM_BUFFER 212992
/* What Linux charges for a datagram, besides its bytes. */
#define DATAGRAM_OVERHEAD 768

#define READABLE (EPOLLIN | EPOLLRDNORM)
#define WRITABLE (EPOLLOUT | EPOLLWRNORM)

struct socket *new_socket(enum socket_kind kind) {
  struct network *network = &shared->network;
  struct socket *socket = network->sockets, *end = socket + network->socket_count;
  while (socket < end && socket->kind != SOCKET_FREE) socket++;
  if (socket == network->sockets + MAX_SOCKETS) exceed_limit(MAX_SOCKETS, "sockets");
  if (socket == end) network->socket_count++;
  *socket = (struct socket){.kind = kind, .state = TCP_CLOSE, .partner = NO_PARTNER};
  return socket;
}

void close_socket(struct socket *socket) {
  if (socket->kind == SOCKET_STREAM) close_stream(socket);
  remove_watches(slot_of(socket));
  drop_bytes(&socket->input, socket->input.bytes);
  shared->network.abandoned_count -= socket->is_abandoned;
  socket->kind = SOCKET_FREE;
  socket->id = 0;
  socket->inode = socket->order = 0;
  socket->has_port = socket->is_abandoned = false;
}

size_t send_buffer_of(const struct socket *socket) {
  if (socket->options[SEND_BUFFER] != 0) return (size_t)socket->options[SEND_BUFFER];
  if (socket->kind != SOCKET_STREAM) return DATAGRAM_BUFFER;
  return socket->peer.port == 0 ? NEW_SEND_BUFFER : GROWN_SEND_BUFFER;
}

size_t receive_buffer_of(const struct socket *socket) {
  if (socket->options[RECEIVE_BUFFER] != 0) return (size_t)socket->options[RECEIVE_BUFFER];
  return socket->kind == SOCKET_STREAM ? STREAM_RECEIVE_BUFFER : DATAGRAM_BUFFER;
}

uint32_t events_of(struct socket *socket) {
  if (socket->state == TCP_LISTEN) return socket->queued > 0 ? READABLE : 0;
  uint32_t events = socket->error != 0 ? EPOLLERR : 0;
  if (socket->shut == BOTH_SHUT) events |= EPOLLHUP;
  if (socket->shut & INPUT_SHUT) events |= READABLE | EPOLLRDHUP;
  if (socket->kind != SOCKET_STREAM) return events | WRITABLE | EPOLLWRBAND | (socket->queued > 0 ? READABLE : 0);
  if (socket->state == TCP_CLOSE) events |= EPOLLHUP;
  if (socket->state == TCP_SYN_SENT) return events;
  if (socket->input.bytes >= MIN((size_t)socket->options[LOW_WATER], receive_buffer_of(socket))) events |= READABLE;
  if (socket->shut & OUTPUT_SHUT || is_writable(socket)) events |= WRITABLE;
  return events;
}

bool serves(const struct socket *socket, uint32_t address) {
  if (socket->local.address != 0) return socket->local.address == address;
  return address == IPV6_LOOPBACK ? socket->family == AF_INET6 : !socket->options[IPV6_ONLY];
}

/* 0 if it does not get the packet. The more it has named of the packet's addresses, the higher. */
static int score_of(const struct socket *socket, enum socket_kind kind, struct endpoint from, struct endpoint to) {
  if (socket->kind != kind || !socket->has_port || socket->local.port != to.port) return 0;
  if (!serves(socket, to.address) || (kind == SOCKET_STREAM && socket->state != TCP_LISTEN)) return 0;
  bool is_connected = socket->state == TCP_ESTABLISHED;
  if (is_connected && !is_same(socket->peer, from)) return 0;
  return 1 + (socket->family == AF_INET) + 2 * (socket->local.address != 0) + 4 * is_connected;
}

/* With SO_REUSEPORT the sender's port chooses among equals. With SO_REUSEADDR the last one gets everything. */
struct socket *receiver_of(enum socket_kind kind, struct endpoint from, struct endpoint to) {
  int best = 1;
  uint32_t equals = 0;
  struct socket *last = NULL;
  EACH_SOCKET(socket) {
    int score = score_of(socket, kind, from, to);
    if (score < best) continue;
    equals = score > best ? 1 : equals + 1;
    best = score;
    last = socket;
  }
  if (equals <= 1 || !last->options[REUSE_PORT]) return last;
  uint32_t skipped = from.port % equals;
  EACH_SOCKET(socket)
    if (score_of(socket, kind, from, to) == best && skipped-- == 0) return socket;
  return last;
}

void receive_datagram(struct socket *socket, struct datagram datagram, const struct iovec *parts) {
  if (socket->input.bytes + (size_t)socket->queued * DATAGRAM_OVERHEAD > receive_buffer_of(socket)) return;
  datagram.time = shared->wall;
  append_bytes(&socket->input, &datagram, sizeof datagram);
  append_parts(&socket->input, parts, 0, datagram.length);
  socket->queued++;
  plan_delay();
  wake_watchers(slot_of(socket), READABLE);
}

/* Only a connected socket hears of ICMP's "port unreachable". */
void refuse_datagram(struct endpoint from, struct endpoint to) {
  struct socket *sender = receiver_of(SOCKET_DATAGRAM, to, from);
  if (sender == NULL || sender->state != TCP_ESTABLISHED) return;
  sender->error = ECONNREFUSED;
  wake_watchers(slot_of(sender), EPOLLERR);
}
