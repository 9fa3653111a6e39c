/* The table of Internet sockets. */
#include "common.h"
#include <netinet/in.h>
#include <netinet/tcp.h>

struct socket *new_socket(enum socket_kind kind) {
  struct socket *socket = shared->sockets;
  while (socket < shared->sockets + shared->socket_count && socket->kind != SOCKET_FREE) socket++;
  if (socket == shared->sockets + MAX_SOCKETS) return NULL;
  if (socket == shared->sockets + shared->socket_count) shared->socket_count++;
  *socket = (struct socket){.kind = kind};
  return socket;
}

int option_of(const struct socket *socket, int level, int name, int otherwise) {
  for (const struct option *option = socket->options; option < socket->options + socket->option_count; option++)
    if (option->level == level && option->name == name) return option->value;
  return otherwise;
}

/* The defaults are Linux's. */
struct message keep_alive_of(const struct socket *socket) {
  struct message message = {.kind = RECORD_KEEP_ALIVE, .id = socket->id};
  if (option_of(socket, SOL_SOCKET, SO_KEEPALIVE, 0))
    message.values[0] = (uint32_t)option_of(socket, IPPROTO_TCP, TCP_KEEPIDLE, 7200);
  message.values[1] = (uint32_t)option_of(socket, IPPROTO_TCP, TCP_KEEPINTVL, 75);
  message.values[2] = (uint32_t)option_of(socket, IPPROTO_TCP, TCP_KEEPCNT, 9);
  message.values[3] = (uint32_t)option_of(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, 0);
  return message;
}
