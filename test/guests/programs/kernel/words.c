/* The words of steps and results. Ids, ports and addresses get names that are the same in every run. */
#include "interpreter.h"
#include <netinet/tcp.h>
#include <poll.h>
#include <stdarg.h>
#include <stddef.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>

#define NAME(constant) {#constant, constant}
static const struct {
  const char *name;
  long value;
} CONSTANTS[] = {
  NAME(AF_INET), NAME(AF_UNIX), NAME(SOCK_STREAM), NAME(SOCK_DGRAM), NAME(SOCK_SEQPACKET), NAME(SOCK_NONBLOCK),
  NAME(SOCK_CLOEXEC), NAME(SOL_SOCKET), NAME(IPPROTO_TCP), NAME(SO_REUSEADDR), NAME(SO_REUSEPORT),
  NAME(SO_KEEPALIVE), NAME(SO_ERROR), NAME(SO_TYPE), NAME(SO_DOMAIN), NAME(SO_PROTOCOL), NAME(SO_ACCEPTCONN),
  NAME(SO_BROADCAST), NAME(SO_RCVLOWAT), NAME(TCP_NODELAY), NAME(TCP_KEEPIDLE), NAME(TCP_KEEPINTVL),
  NAME(TCP_KEEPCNT), NAME(TCP_USER_TIMEOUT), NAME(SHUT_RD), NAME(SHUT_WR), NAME(SHUT_RDWR), NAME(MSG_PEEK),
  NAME(MSG_DONTWAIT), NAME(MSG_WAITALL), NAME(MSG_NOSIGNAL), NAME(MSG_TRUNC), NAME(MSG_CTRUNC), NAME(POLLIN),
  NAME(POLLPRI), NAME(POLLOUT), NAME(POLLERR), NAME(POLLHUP), NAME(POLLNVAL), NAME(POLLRDHUP), NAME(EPOLLIN),
  NAME(EPOLLPRI), NAME(EPOLLOUT), NAME(EPOLLERR), NAME(EPOLLHUP), NAME(EPOLLRDHUP), NAME(EPOLLET),
  NAME(EPOLLONESHOT), NAME(EPOLL_CTL_ADD), NAME(EPOLL_CTL_MOD), NAME(EPOLL_CTL_DEL), NAME(EFD_NONBLOCK),
  NAME(EFD_SEMAPHORE), NAME(O_RDONLY), NAME(O_WRONLY), NAME(O_RDWR), NAME(O_CREAT), NAME(O_EXCL), NAME(O_TRUNC),
  NAME(O_APPEND), NAME(O_NONBLOCK), NAME(O_CLOEXEC), NAME(O_DIRECTORY), NAME(O_NOFOLLOW), NAME(O_PATH),
  NAME(O_DSYNC), NAME(O_TMPFILE), NAME(F_GETFD), NAME(F_SETFD), NAME(F_SETFL), NAME(F_GETPIPE_SZ), NAME(F_SETLK),
  NAME(F_SETLKW), NAME(F_GETLK), NAME(F_OFD_SETLK), NAME(F_OFD_SETLKW), NAME(F_OFD_GETLK), NAME(F_RDLCK),
  NAME(F_WRLCK), NAME(F_UNLCK), NAME(LOCK_SH), NAME(LOCK_EX), NAME(LOCK_UN), NAME(LOCK_NB), NAME(SEEK_SET),
  NAME(SEEK_CUR), NAME(SEEK_END), NAME(FALLOC_FL_KEEP_SIZE), NAME(FALLOC_FL_PUNCH_HOLE), NAME(AT_REMOVEDIR),
  NAME(AT_SYMLINK_NOFOLLOW), NAME(AT_SYMLINK_FOLLOW), NAME(RENAME_NOREPLACE), NAME(RENAME_EXCHANGE), NAME(S_IFIFO),
  NAME(R_OK), NAME(W_OK), NAME(X_OK), NAME(F_OK), NAME(SIGHUP), NAME(SIGTERM), NAME(SIGKILL), NAME(SIGUSR1),
  NAME(SIGUSR2), NAME(SIGPIPE), NAME(SIGCHLD), NAME(SA_RESTART), NAME(SA_RESETHAND), NAME(SIG_BLOCK),
  NAME(SIG_UNBLOCK), NAME(WNOHANG), NAME(WNOWAIT), NAME(SFD_NONBLOCK), NAME(PR_SET_PDEATHSIG),
};

void say(const char *format, ...) {
  size_t length = strlen(self->result);
  if (length > 0 && length < LINE - 1) self->result[length++] = ' ';
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(self->result + length, LINE - length, format, arguments);
  va_end(arguments);
}

static long constant_named(const char *word) {
  for (int at = 0; at < COUNT(CONSTANTS); at++)
    if (strcmp(CONSTANTS[at].name, word) == 0) return CONSTANTS[at].value;
  char *end;
  long number = strtol(word, &end, 0);
  if (*end != '\0') say("unknown word %s", word);
  return number;
}

long value_of(char *expression) {
  long value = 0;
  for (char *word; (word = strsep(&expression, "|")) != NULL;) value |= constant_named(word);
  return value;
}

void say_flags(const char *prefix, long bits) {
  for (int at = 0; at < COUNT(CONSTANTS); at++) {
    long flag = CONSTANTS[at].value;
    if (strncmp(CONSTANTS[at].name, prefix, strlen(prefix)) != 0 || CONSTANTS[at].name[5] == '_') continue;
    if (flag != 0 && (bits & flag) == flag) say("%s", CONSTANTS[at].name);
  }
}

void say_process(pid_t id) {
  int at = 0;
  while (at < PROCESSES && (id == 0 || stage->workers[at].id != id)) at++;
  if (at < PROCESSES) say("p%d", at);
  else say(id > 0 ? "outsider" : "%d", id);
}

/* `port0` to `port2`, `ephemeral`, `unspecified`, a path, or an abstract name such as `@a`. */
socklen_t address_of(const char *word, struct sockaddr_storage *address) {
  memset(address, 0, sizeof *address);
  if (strcmp(word, "unspecified") == 0) return sizeof(struct sockaddr_in);
  bool is_port = strncmp(word, "port", 4) == 0;
  if (is_port || strcmp(word, "ephemeral") == 0) {
    in_port_t port = is_port ? stage->ports[atoi(word + 4) % PORTS] : 0;
    *(struct sockaddr_in *)address = (struct sockaddr_in){AF_INET, port, {stage->address}};
    return sizeof(struct sockaddr_in);
  }
  struct sockaddr_un *local = (struct sockaddr_un *)address;
  local->sun_family = AF_UNIX;
  int length = word[0] == '@' ? sprintf(local->sun_path + 1, "%s%s", stage->abstract_prefix, word)
                              : sprintf(local->sun_path, "%s", word);
  return offsetof(struct sockaddr_un, sun_path) + length + 1;
}

static void say_internet_address(const struct sockaddr_in *address) {
  in_addr_t host = ntohl(address->sin_addr.s_addr);
  const char *name = host == 0 ? "any" : host >> 24 == 127 ? "loopback" : "outside";
  int at = 0;
  while (at < PORTS && stage->ports[at] != address->sin_port) at++;
  if (at < PORTS) say("%s:port%d", name, at);
  else say("%s:%s", name, address->sin_port == 0 ? "0" : "ephemeral");
}

void say_address(const struct sockaddr_storage *address, socklen_t length) {
  const char *path = ((const struct sockaddr_un *)address)->sun_path;
  if (length == 0) return;
  if (address->ss_family == AF_INET) say_internet_address((const struct sockaddr_in *)address);
  else if (address->ss_family != AF_UNIX) say("family %d", address->ss_family);
  else if (length == sizeof(sa_family_t)) say("unnamed");
  else say("%s(%d)", path[0] == '\0' ? path + 1 + strlen(stage->abstract_prefix) : path, length);
}
