/* Passes the simulator's operations to the machine's sockets, and their records to the simulator. */
#include "supervisor.h"

/* By slot, the far end of each socket's token, or 0. It stays open until the slot is used again. */
static int far_ends[MAX_SOCKETS];

void exceed_limit(int limit, const char *what) {
  char text[100];
  snprintf(text, sizeof text, "more than %d %s", limit, what);
  errno = ENOBUFS;
  fail(text);
}

/* A program has the turn meanwhile. */
void adopt_socket(uint32_t slot, int fd) {
  if (far_ends[slot] != 0) check(close(far_ends[slot]), "close");
  far_ends[slot] = fd;
}

/* A restarted container has a new network namespace, so TIME_WAIT ends too. */
void close_sockets(void) {
  struct network *network = &shared->network;
  for (int slot = 0; slot < network->socket_count; slot++) adopt_socket((uint32_t)slot, 0);
  memset(network->watch_lists, 0, (size_t)network->socket_count * sizeof(int));
  memset(network->watch_lists + MAX_SOCKETS, 0, (size_t)(network->epoll_count + 1) * sizeof(int));
  memset(network, 0, offsetof(struct network, watch_lists));
}

static struct socket *find_socket(uint32_t id) {
  EACH_SOCKET(socket)
    if (socket->id == id) return socket;
  return NULL;
}

static void accept_connection(const struct message *operation) {
  const uint32_t *values = operation->values;
  struct socket *listener = find_socket(values[0]);
  if (listener == NULL) return post((struct message){RECORD_CLOSED, operation->id, 0, {true}});
  struct endpoint local = {values[3], listener->local.port}, peer = {values[1], values[2]};
  struct socket *socket = queue_connection(listener, local, peer);
  socket->id = operation->id;
  if (socket->options[KEEP_ALIVE] || socket->options[USER_TIMEOUT] != 0) post_keep_alive(socket);
}

static void route_datagram(const struct message *operation, const struct iovec *bytes) {
  const uint32_t *values = operation->values;
  struct datagram datagram = {{values[0], values[1]}, {values[2], values[3]}, operation->length, DEFAULT_HOPS};
  struct socket *socket = receiver_of(SOCKET_DATAGRAM, datagram.from, datagram.to);
  if (socket != NULL) receive_datagram(socket, datagram, bytes);
  else if (values[4]) post((struct message){RECORD_UNREACHABLE, 0, 0, {values[0], values[1], values[2], values[3]}});
}

static void apply_to_connection(struct socket *socket, const struct message *operation, const struct iovec *bytes) {
  switch (operation->kind) {
  case OP_CONNECTED: return establish(socket);
  case OP_FAIL: return fail_connection(socket, (int)operation->values[0]);
  case OP_DATA: return receive_data(socket, bytes, 0, bytes->iov_len);
  case OP_END: return receive_end(socket);
  case OP_ACKNOWLEDGED: socket->unacknowledged -= operation->values[0]; return on_acknowledged(socket);
  }
}

void apply_to_socket(const struct message *operation, const char *bytes) {
  const uint32_t *values = operation->values;
  const struct iovec part = {(void *)bytes, operation->length};
  if (operation->kind == OP_ACCEPT) return accept_connection(operation);
  if (operation->kind == OP_DATAGRAM) return route_datagram(operation, &part);
  if (operation->kind == OP_UNREACHABLE)
    return refuse_datagram((struct endpoint){values[0], values[1]}, (struct endpoint){values[2], values[3]});
  /* The program may have closed it in the meantime. */
  struct socket *socket = find_socket(operation->id);
  if (socket == NULL) return;
  if (socket->kind == SOCKET_NETLINK) receive_datagram(socket, (struct datagram){.length = operation->length}, &part);
  else if (socket->state != TCP_CLOSE) apply_to_connection(socket, operation, &part);
}

/* The simulator closes the connections of a program that is killed, so it must know how. */
static void report_input(struct socket *socket) {
  bool is_full = socket->input.bytes >= receive_buffer_of(socket), would_reset = resets_on_close(socket);
  if (is_full == socket->is_full && would_reset == socket->would_reset) return;
  socket->is_full = is_full;
  socket->would_reset = would_reset;
  add_record((struct message){RECORD_FULL, socket->id, 0, {is_full, would_reset}}, NULL);
}

void collect_sockets(void) {
  static char *bytes;
  static size_t capacity;
  if (shared->task_count == 0) {
    EACH_SOCKET(socket)
      if (socket->inode != 0) close_socket(socket);
  }
  struct message record;
  for (struct queue *outbox = &shared->network.outbox; outbox->bytes > 0;) {
    peek_bytes(outbox, 0, &record, sizeof record);
    if (record.length > capacity) bytes = resize(bytes, capacity = record.length);
    peek_bytes(outbox, sizeof record, bytes, record.length);
    drop_bytes(outbox, sizeof record + record.length);
    add_record(record, bytes);
  }
  EACH_SOCKET(socket)
    if (socket->id != 0 && socket->kind == SOCKET_STREAM && socket->state != TCP_LISTEN) report_input(socket);
}

void keep_connections(void) {
  for (int slot = 0; slot < shared->network.socket_count; slot++) keep_descriptor(&far_ends[slot], 0);
}
