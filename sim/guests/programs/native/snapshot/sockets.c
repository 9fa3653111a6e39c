/* Unix sockets: the programs' own, and the tokens of their simulated sockets. `../shim/network/unix-names.c` explains names. */
#include "snapshot.h"
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <linux/unix_diag.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/un.h>

#define PATH_OFFSET offsetof(struct sockaddr_un, sun_path)

/* The kernel doubles the first two when they are set. */
static const int options[] = {SO_SNDBUF,    SO_RCVBUF,   SO_RCVTIMEO,  SO_SNDTIMEO,  SO_PASSCRED,
                              SO_TIMESTAMP, SO_RCVLOWAT, SO_KEEPALIVE, SO_REUSEADDR, SO_LINGER};

struct unix_socket {
  int type, state, shutdown, peer_id;
  /* Inodes: of the other end, and of its file. */
  uint32_t peer, file;
  struct sockaddr_un name;
  socklen_t name_length;
  union value {
    int number;
    char bytes[16];
  } values[COUNT(options)];
};

static const struct nlmsghdr *diagnose(uint64_t inode) {
  static int diagnosis = -1;
  static char answer[PAGE] __attribute__((aligned(8)));
  struct {
    struct nlmsghdr header;
    struct unix_diag_req body;
  } question = {
      {.nlmsg_len = sizeof question, .nlmsg_type = SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST},
      {.sdiag_family = AF_UNIX, .udiag_states = ~0U, .udiag_ino = (uint32_t)inode, .udiag_cookie = {~0U, ~0U}}};
  question.body.udiag_show = UDIAG_SHOW_VFS | UDIAG_SHOW_PEER | UDIAG_SHOW_RQLEN;
  if (diagnosis < 0) diagnosis = lift(socket(AF_NETLINK, SOCK_RAW, NETLINK_SOCK_DIAG), "sock_diag");
  must(send(diagnosis, &question, sizeof question, 0), "sock_diag");
  must(recv(diagnosis, answer, sizeof answer, 0), "sock_diag");
  const struct nlmsghdr *header = (const void *)answer;
  if (header->nlmsg_type != SOCK_DIAG_BY_FAMILY) decline("a kernel without unix_diag");
  return header;
}

static void describe_state(struct object *object) {
  struct unix_socket *socket = object->socket;
  const struct nlmsghdr *header = diagnose(object->status.st_ino);
  const struct unix_diag_msg *message = NLMSG_DATA(header);
  socket->type = message->udiag_type;
  socket->state = message->udiag_state;
  int left = (int)(header->nlmsg_len - NLMSG_LENGTH(sizeof *message));
  for (const struct rtattr *part = (const void *)(message + 1); RTA_OK(part, left); part = RTA_NEXT(part, left)) {
    const uint32_t *words = RTA_DATA(part);
    if (part->rta_type == UNIX_DIAG_PEER) socket->peer = words[0];
    if (part->rta_type == UNIX_DIAG_VFS) socket->file = words[0];
    if (part->rta_type == UNIX_DIAG_SHUTDOWN) socket->shutdown = *(const uint8_t *)words;
    if (part->rta_type != UNIX_DIAG_RQLEN || socket->state != TCP_LISTEN) continue;
    if (words[0] > 0) decline("a Unix connection that is not accepted");
    object->capacity = (int)words[1];
  }
}

static void describe_input(struct object *object) {
  int bytes = 0;
  struct pollfd state = {object->fd, POLLIN, 0};
  must(poll(&state, 1, 0), "poll");
  if (state.revents & POLLERR) decline("a Unix socket with an unread error");
  if (object->socket->state == TCP_LISTEN || (state.revents & POLLIN) == 0) return;
  must(ioctl(object->fd, FIONREAD, &bytes), "FIONREAD");
  if (object->socket->type != SOCK_STREAM && (bytes > 0 || object->socket->shutdown == 0))
    decline("an unread datagram");
  if (bytes > PAGE) decline("a Unix socket with much unread data");
  if (bytes == 0) return;
  object->data = allocate(object->bytes = (size_t)bytes);
  struct msghdr peek = {.msg_iov = &(struct iovec){object->data, object->bytes}, .msg_iovlen = 1};
  if (recvmsg(object->fd, &peek, MSG_PEEK | MSG_DONTWAIT) != bytes || peek.msg_flags & MSG_CTRUNC)
    decline("a descriptor in flight");
}

static bool has_name(const struct unix_socket *socket) { return socket->name_length > PATH_OFFSET; }

static struct object *peer_of(const struct object *object) {
  FOR(other, objects)
  if (other->kind == SOCKET && other->status.st_ino == object->socket->peer) return other;
  return NULL;
}

/* The ends of a token are used for nothing else. */
static bool is_token(const struct object *object) {
  EACH_SOCKET(socket)
    if (socket->inode != 0 && (socket->inode == object->status.st_ino || socket->inode == object->socket->peer))
      return true;
  return false;
}

void describe_socket(struct object *object) {
  struct unix_socket *socket = object->socket = allocate(sizeof *socket);
  describe_state(object);
  if (is_token(object)) return;
  socket->name_length = sizeof socket->name;
  must(getsockname(object->fd, (void *)&socket->name, &socket->name_length), "getsockname");
  for (int at = 0; at < COUNT(options); at++)
    getsockopt(object->fd, SOL_SOCKET, options[at], &socket->values[at], &(socklen_t){sizeof(union value)});
  struct ucred peer = {0};
  getsockopt(object->fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer});
  socket->peer_id = peer.pid;
  EACH(restored_peer, known, restored_peers, restored_peer_count)
    if (known->inode == object->status.st_ino) socket->peer_id = known->real_id;
  describe_input(object);
  if (socket->state != TCP_ESTABLISHED) return;
  /* Without a peer it is not shut down only while the other end waits in a listener's queue. */
  if (peer_of(object) == NULL && socket->shutdown != BOTH_SHUT) decline("a Unix socket without its other end");
  if (socket->type == SOCK_DGRAM && has_name(socket)) decline("a connected datagram socket with a name");
}

/* The end of the real name, which is all that a program learns of it. */
static const char *numbered_name(const struct unix_socket *socket) {
  const char *name = strstr(socket->name.sun_path + 1, ".splitbrain-");
  if (name == NULL) decline("a Unix socket that the kernel has named");
  return name;
}

/* It takes the place of the restored file. */
static void bind_to_file(const struct object *object) {
  const struct entry *entry = NULL;
  FOR(one, entries)
  if (S_ISSOCK(one->mode) && (uint32_t)one->was.inode == object->socket->file) entry = one;
  if (entry != NULL && entry->first_link != 0) decline("a Unix socket with several names");
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  snprintf(address.sun_path, sizeof address.sun_path, "./%.40s", numbered_name(object->socket));
  must(bind(object->fd, (void *)&address, sizeof address), "bind");
  must(entry == NULL ? unlink(address.sun_path) : rename(address.sun_path, entry->path), "naming a socket");
  if (entry == NULL) return;
  must(chmod(entry->path, entry->mode & ALLPERMS), entry->path);
  /* `restore_files` has added one move for each entry. */
  now->moves[entry - now->entries].to = identify(AT_FDCWD, entry->path);
}

/* The accepted end has its listener's name. */
static void connect_by_name(const struct unix_socket *named, int ends[2]) {
  static unsigned serial;
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  const char *name = numbered_name(named);
  int length = snprintf(address.sun_path + 1, sizeof address.sun_path - 1, "%dr%u%.40s", getpid(), ++serial, name);
  socklen_t size = (socklen_t)(PATH_OFFSET + 1 + (size_t)length);
  int listener = socket(AF_UNIX, named->type | SOCK_CLOEXEC, 0);
  ends[1] = socket(AF_UNIX, named->type | SOCK_CLOEXEC, 0);
  bool is_connected = bind(listener, (void *)&address, size) == 0 && listen(listener, 1) == 0 &&
                      connect(ends[1], (void *)&address, size) == 0;
  ends[0] = is_connected ? accept4(listener, NULL, NULL, SOCK_CLOEXEC) : -1;
  close(listener);
  must(ends[0], "connecting Unix sockets");
}

/* An end that no process held is closed, after it has written what the other has not read. */
static void create_pair(struct object *first) {
  struct object *second = peer_of(first);
  if (second != NULL && second->socket->peer != first->status.st_ino) decline("a Unix socket with several clients");
  if (second != NULL && has_name(second->socket)) {
    if (has_name(first->socket)) decline("two connected Unix sockets with names");
    return create_pair(second);
  }
  int ends[2];
  if (has_name(first->socket)) connect_by_name(first->socket, ends);
  else must(socketpair(AF_UNIX, first->socket->type | SOCK_CLOEXEC, 0, ends), "socketpair");
  struct object *objects[2] = {first, second};
  for (int at = 0; at < 2; at++)
    if (objects[at] != NULL && objects[at]->bytes > 0)
      must(send(ends[1 - at], objects[at]->data, objects[at]->bytes, MSG_DONTWAIT), "filling a socket");
  first->fd = lift(ends[0], "dup");
  if (second != NULL) second->fd = lift(ends[1], "dup");
  else close(ends[1]);
}

void create_socket(struct object *object) {
  const struct unix_socket *saved = object->socket;
  if (saved->state == TCP_ESTABLISHED) return create_pair(object);
  object->fd = lift(socket(AF_UNIX, saved->type, 0), "socket");
  if (saved->file != 0) bind_to_file(object);
  else if (has_name(saved)) must(bind(object->fd, (const void *)&saved->name, saved->name_length), "bind");
  if (saved->state == TCP_LISTEN) must(listen(object->fd, object->capacity), "listen");
}

void adjust_socket(const struct object *object) {
  const struct unix_socket *socket = object->socket;
  for (int at = 0; at < COUNT(options) && socket->name_length != 0; at++) {
    union value value = socket->values[at];
    if (options[at] == SO_SNDBUF || options[at] == SO_RCVBUF) value.number /= 2;
    setsockopt(object->fd, SOL_SOCKET, options[at], &value, sizeof value);
  }
  if (socket->shutdown != 0) shutdown(object->fd, socket->shutdown - 1);
}

bool is_listener_of(const struct object *object, int real_id) {
  return object->kind == SOCKET && object->socket->state == TCP_LISTEN && object->socket->peer_id == real_id;
}

void restore_peers(void) {
  shared->restored_peer_count = 0;
  FOR(object, objects) {
    if (object->kind != SOCKET || object->socket->state != TCP_ESTABLISHED || object->socket->peer_id == 0) continue;
    if (shared->restored_peer_count == MAX_RESTORED_PEERS) decline("too many Unix sockets");
    struct restored_peer peer = {identify(object->fd, "").inode, moved_id(object->socket->peer_id)};
    shared->restored_peers[shared->restored_peer_count++] = peer;
  }
}
