/*
 * The states of a TCP socket. What it sends goes to its partner at once, or else to the simulator. A FIN counts as
 * acknowledged when it is sent, so FIN_WAIT1, CLOSING and LAST_ACK do not occur.
 */
#include "common.h"
#include <errno.h>

#define TIME_WAIT_DURATION (60 * SECOND)

static struct socket *partner_of(const struct socket *socket) {
  return socket->partner < 0 ? NULL : &shared->network.sockets[socket->partner];
}

/* To the simulator, a listener on IPV6_LOOPBACK is one that IPv4 does not reach. */
void post_listener(const struct socket *listener) {
  uint32_t address = listener->options[IPV6_ONLY] ? IPV6_LOOPBACK : listener->local.address;
  uint32_t room = (uint32_t)MAX(0, listener->backlog + 1 - listener->queued);
  post((struct message){RECORD_LISTEN, listener->id, 0, {address, listener->local.port, room}});
}

void post_keep_alive(const struct socket *socket) {
  const int *options = socket->options;
  uint32_t idle = options[KEEP_ALIVE] ? (uint32_t)options[KEEP_IDLE] : 0, interval = (uint32_t)options[KEEP_INTERVAL];
  uint32_t probes = (uint32_t)options[KEEP_PROBES], timeout = (uint32_t)options[USER_TIMEOUT];
  post((struct message){RECORD_KEEP_ALIVE, socket->id, 0, {idle, interval, probes, timeout}});
}

struct socket *queue_connection(struct socket *listener, struct endpoint local, struct endpoint peer) {
  struct socket *socket = new_socket(SOCKET_STREAM);
  socket->state = TCP_ESTABLISHED;
  socket->phase = PHASE_CONNECTED;
  socket->family = listener->family;
  socket->local = local;
  socket->peer = peer;
  socket->has_port = true;
  socket->is_address_named = listener->is_address_named;
  socket->listener = slot_of(listener);
  socket->order = ++shared->network.last_order;
  socket->lingers = listener->lingers;
  socket->linger_seconds = listener->linger_seconds;
  socket->receive_timeout = listener->receive_timeout;
  socket->send_timeout = listener->send_timeout;
  for (int at = 0; at < MAX_OPTIONS; at++) socket->options[at] = listener->options[at];
  listener->queued++;
  post_listener(listener);
  wake_watchers(slot_of(listener), EPOLLIN | EPOLLRDNORM);
  return socket;
}

struct socket *dequeue_connection(struct socket *listener) {
  struct socket *oldest = NULL;
  EACH_SOCKET(socket) {
    if (socket->order == 0 || socket->listener != slot_of(listener)) continue;
    if (oldest == NULL || socket->order < oldest->order) oldest = socket;
  }
  oldest->order = 0;
  listener->queued--;
  return oldest;
}

void establish(struct socket *socket) {
  socket->state = TCP_ESTABLISHED;
  wake_watchers(slot_of(socket), 0);
}

size_t unsent_bytes(const struct socket *socket) {
  const struct socket *partner = partner_of(socket);
  if (partner == NULL) return socket->unacknowledged;
  return partner->input.bytes - MIN(partner->input.bytes, receive_buffer_of(partner));
}

/* As in Linux, a third of the buffer must be free, so that a writer is not woken for every segment. */
static bool has_room(const struct socket *socket) { return unsent_bytes(socket) * 3 / 2 <= send_buffer_of(socket); }

void ask_for_room(struct socket *socket) {
  if (!socket->wants_room && socket->id != 0) post((struct message){.kind = RECORD_BLOCKED, .id = socket->id});
  socket->wants_room = true;
}

bool is_writable(struct socket *socket) {
  if (!has_room(socket)) ask_for_room(socket);
  return has_room(socket);
}

/* The simulator answers each RECORD_BLOCKED once. */
void on_acknowledged(struct socket *socket) {
  if (!socket->wants_room) return;
  socket->wants_room = false;
  if (is_writable(socket)) wake_watchers(slot_of(socket), EPOLLOUT | EPOLLWRNORM);
}

static void enter_closed_state(struct socket *socket) {
  socket->state = TCP_CLOSE;
  socket->has_port &= socket->is_port_named;
  socket->unacknowledged = 0;
  socket->wants_room = socket->is_full = socket->would_reset = false;
}

static void finish(struct socket *socket) {
  enter_closed_state(socket);
  socket->shut = BOTH_SHUT;
  wake_watchers(slot_of(socket), 0);
}

/* Ends its tie to the other end, which a reset also fails. */
static void detach(struct socket *socket, bool resets) {
  struct socket *partner = partner_of(socket);
  if (socket->id != 0) post((struct message){RECORD_CLOSED, socket->id, 0, {resets}});
  /* The reset reaches what the closed partner has left behind. */
  if (socket->partner == CLOSED_PARTNER && resets) {
    EACH_TIME_WAIT(entry)
      if (is_same(entry->local, socket->peer) && is_same(entry->peer, socket->local)) entry->until = 0;
  }
  socket->id = 0;
  socket->partner = NO_PARTNER;
  if (partner == NULL) return;
  partner->partner = resets ? NO_PARTNER : CLOSED_PARTNER;
  if (resets) fail_connection(partner, ECONNRESET);
}

/* The program still reads what had arrived. */
void fail_connection(struct socket *socket, int error) {
  if (socket->state == TCP_CLOSE) return;
  socket->error = error == ECONNRESET && socket->state == TCP_CLOSE_WAIT ? EPIPE : error;
  finish(socket);
}

static void abort_connection(struct socket *socket) {
  detach(socket, true);
  fail_connection(socket, ECONNRESET);
}

void send_data(struct socket *socket, const struct iovec *parts, size_t skip, size_t count) {
  if (socket->partner == CLOSED_PARTNER) return abort_connection(socket);
  if (socket->partner != NO_PARTNER) return receive_data(partner_of(socket), parts, skip, count);
  post((struct message){.kind = RECORD_DATA, .id = socket->id, .length = (uint32_t)count});
  append_parts(&shared->network.outbox, parts, skip, count);
  socket->unacknowledged += count;
}

void receive_data(struct socket *socket, const struct iovec *parts, size_t skip, size_t count) {
  if (socket->shut == BOTH_SHUT && socket->state == TCP_FIN_WAIT2) return abort_connection(socket);
  append_parts(&socket->input, parts, skip, count);
  plan_delay();
  wake_watchers(slot_of(socket), EPOLLIN | EPOLLRDNORM);
}

void consume_input(struct socket *socket, size_t count) {
  drop_bytes(&socket->input, count);
  if (partner_of(socket) != NULL) on_acknowledged(partner_of(socket));
}

static void enter_time_wait(const struct socket *socket) {
  struct network *network = &shared->network;
  network->time_waits[network->time_wait_count++ % MAX_TIME_WAITS] = (struct time_wait){
      .local = socket->local,
      .peer = socket->peer,
      .family = socket->family,
      .reuses_address = socket->options[REUSE_ADDRESS],
      .reuses_port = socket->options[REUSE_PORT],
      .until = shared->steady + TIME_WAIT_DURATION,
  };
}

void send_end(struct socket *socket) {
  if (socket->state != TCP_ESTABLISHED && socket->state != TCP_CLOSE_WAIT) return;
  if (socket->state == TCP_ESTABLISHED) socket->state = TCP_FIN_WAIT2;
  else finish(socket);
  if (socket->id != 0) post((struct message){.kind = RECORD_END, .id = socket->id});
  if (partner_of(socket) != NULL) receive_end(partner_of(socket));
}

void receive_end(struct socket *socket) {
  socket->shut |= INPUT_SHUT;
  socket->has_peer_ended = true;
  if (socket->state == TCP_FIN_WAIT2) {
    enter_time_wait(socket);
    return finish(socket);
  }
  if (socket->state == TCP_ESTABLISHED) socket->state = TCP_CLOSE_WAIT;
  wake_watchers(slot_of(socket), 0);
}

static bool is_connection(const struct socket *socket) {
  return socket->state != TCP_CLOSE && socket->state != TCP_LISTEN;
}

void disconnect(struct socket *socket) {
  while (socket->queued > 0) {
    struct socket *unaccepted = dequeue_connection(socket);
    abort_connection(unaccepted);
    close_socket(unaccepted);
  }
  if (is_connection(socket)) socket->error = ECONNRESET;
  detach(socket, is_connection(socket) && socket->state != TCP_SYN_SENT);
  enter_closed_state(socket);
  drop_bytes(&socket->input, socket->input.bytes);
  socket->peer = (struct endpoint){0};
  if (!socket->is_address_named) socket->local.address = 0;
  socket->shut = 0;
  socket->has_peer_ended = false;
}

/* RFC 2525, 2.17: closing with unread input resets the connection. */
bool resets_on_close(const struct socket *socket) {
  return socket->input.bytes > 0 || socket->order != 0 || (socket->lingers && socket->linger_seconds == 0);
}

void close_stream(struct socket *socket) {
  bool is_aborted = resets_on_close(socket);
  if (!is_connection(socket) || socket->state == TCP_SYN_SENT || is_aborted) return disconnect(socket);
  send_end(socket);
  if (socket->state == TCP_FIN_WAIT2) enter_time_wait(socket);
  detach(socket, false);
}
