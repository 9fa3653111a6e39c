/* Socket options. Keep-alive, timeouts, lingering and the reuse of ports take effect. The others are only remembered.
 */
#include "shim.h"
#include <netinet/in.h>
#include <netinet/tcp.h>

/* The Unix socket underneath stores these. */
static bool is_timeout(int level, int name) {
  return level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO);
}

static bool affects_keep_alive(int level, int name) {
  if (level != IPPROTO_TCP) return level == SOL_SOCKET && name == SO_KEEPALIVE;
  return name == TCP_KEEPIDLE || name == TCP_KEEPINTVL || name == TCP_KEEPCNT || name == TCP_USER_TIMEOUT;
}

long sys_setsockopt(const struct call *call) {
  struct socket *socket = socket_at((int)call->arguments[0]);
  int level = (int)call->arguments[1], name = (int)call->arguments[2], values[2] = {0};
  if (socket == NULL || is_timeout(level, name)) return pass_through(call);
  if (call->arguments[3] == 0) return -EFAULT;
  memcpy(values, (const void *)call->arguments[3], MIN((socklen_t)call->arguments[4], sizeof values));
  /* Lingering is stored as its seconds + 1, or 0 if it is off. */
  if (level == SOL_SOCKET && name == SO_LINGER) values[0] = values[0] ? values[1] + 1 : 0;
  struct option *option = socket->options, *end = option + socket->option_count;
  while (option < end && (option->level != level || option->name != name)) option++;
  if (option == socket->options + COUNT(socket->options)) return -ENOBUFS;
  if (option == end) socket->option_count++;
  *option = (struct option){level, name, values[0]};
  bool is_connection = socket->state == SOCKET_CONNECTING || socket->state == SOCKET_CONNECTED;
  if (socket->kind == SOCKET_STREAM && is_connection && affects_keep_alive(level, name))
    notify(keep_alive_of(socket), NULL, -1);
  return 0;
}

static int socket_level_option(struct socket *socket, int name) {
  switch (name) {
  case SO_ERROR: return (int)-take_error(socket);
  case SO_TYPE: return socket->kind == SOCKET_STREAM ? SOCK_STREAM : SOCK_DGRAM;
  case SO_DOMAIN: return socket->family;
  case SO_PROTOCOL: return socket->kind == SOCKET_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  case SO_ACCEPTCONN: return socket->state == SOCKET_LISTENING;
  case SO_SNDBUF:
  case SO_RCVBUF: return 2 * option_of(socket, SOL_SOCKET, name, SOCKET_BUFFER_BYTES);
  default: return option_of(socket, SOL_SOCKET, name, 0);
  }
}

static int tcp_option(const struct socket *socket, int name) {
  const struct message defaults = keep_alive_of(socket);
  switch (name) {
  case TCP_KEEPIDLE: return option_of(socket, IPPROTO_TCP, name, 7200);
  case TCP_KEEPINTVL: return (int)defaults.values[1];
  case TCP_KEEPCNT: return (int)defaults.values[2];
  case TCP_MAXSEG: return 1460;
  /* Only the first field, the state. */
  case TCP_INFO:
    return socket->state == SOCKET_CONNECTED   ? TCP_ESTABLISHED
           : socket->state == SOCKET_LISTENING ? TCP_LISTEN
                                               : TCP_CLOSE;
  default: return option_of(socket, IPPROTO_TCP, name, 0);
  }
}

static long unix_option(const struct call *call) {
  long result = pass_through(call);
  if (result < 0 || call->arguments[1] != SOL_SOCKET || call->arguments[2] != SO_PEERCRED) return result;
  struct ucred *peer = (struct ucred *)call->arguments[3], simulated = {1, USER_ID, USER_ID};
  EACH_PROCESS(process)
    if (process->state == PROCESS_ALIVE && process->real_id == peer->pid) simulated.pid = process->id;
  *peer = simulated;
  return 0;
}

long sys_getsockopt(const struct call *call) {
  struct socket *socket = socket_at((int)call->arguments[0]);
  int level = (int)call->arguments[1], name = (int)call->arguments[2], values[2] = {0};
  if (socket == NULL) return unix_option(call);
  if (is_timeout(level, name)) return pass_through(call);
  void *buffer = (void *)call->arguments[3];
  socklen_t *length = (socklen_t *)call->arguments[4], size = sizeof(int);
  if (buffer == NULL || length == NULL) return -EFAULT;
  if (level == SOL_SOCKET) values[0] = socket_level_option(socket, name);
  else values[0] = level == IPPROTO_TCP ? tcp_option(socket, name) : option_of(socket, level, name, 0);
  if (level == SOL_SOCKET && name == SO_LINGER)
    values[1] = MAX(values[0] - 1, 0), values[0] = values[0] != 0, size *= 2;
  /* OpenSSH and rsh look for source routes. */
  if (level == IPPROTO_IP && name == IP_OPTIONS) size = 0;
  if (level == IPPROTO_TCP && name == TCP_INFO) size = *length, memset(buffer, 0, size);
  *length = MIN(*length, size);
  memcpy(buffer, values, MIN(*length, sizeof values));
  return 0;
}
