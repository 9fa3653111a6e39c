/* UDP and Unix sockets. */
#include "loopback.h"
#include <stddef.h>
#include <sys/un.h>

static char buffer[100];
static char controls[200] __attribute__((aligned(8)));
static struct sockaddr_un sender_name;

static struct msghdr received(int fd) {
  static struct iovec part = {buffer, sizeof buffer};
  struct msghdr message = {&sender_name, sizeof sender_name, &part, 1, controls, sizeof controls, 0};
  CHECK(recvmsg(fd, &message, 0) == 1);
  return message;
}

static void check_udp(void) {
  int receiver = bound(SOCK_DGRAM), sender = connected(SOCK_DGRAM), stranger = socket(AF_INET, SOCK_DGRAM, 0);
  set_option(receiver, IPPROTO_IP, IP_PKTINFO, 1);
  set_option(receiver, IPPROTO_IP, IP_RECVTTL, 1);
  set_option(sender, IPPROTO_IP, IP_TTL, 9);
  CHECK(write(sender, "x", 1) == 1);
  struct msghdr message = received(receiver);
  struct cmsghdr *first = CMSG_FIRSTHDR(&message), *second = CMSG_NXTHDR(&message, first);
  CHECK(first->cmsg_type == IP_PKTINFO && second->cmsg_type == IP_TTL && *(int *)CMSG_DATA(second) == 9);
  CHECK(((struct in_pktinfo *)CMSG_DATA(first))->ipi_addr.s_addr == htonl(INADDR_LOOPBACK));

  /* A connected socket hears only its peer. */
  struct sockaddr_in own;
  memcpy(&own, &sender_name, sizeof own);
  CHECK(sendto(stranger, "s", 1, 0, ADDRESS(own)) == 1 && sendto(receiver, "r", 1, 0, ADDRESS(own)) == 1);
  CHECK(read(sender, buffer, 9) == 1 && buffer[0] == 'r');

  CHECK(close(receiver) == 0 && write(sender, "x", 1) == 1 && events_after(sender, 0) == (POLLOUT | POLLERR));
  FAILS(write(sender, "x", 1), ECONNREFUSED);
  CHECK(sendto(stranger, "x", 1, 0, ADDRESS(address)) == 1 && option(stranger, SOL_SOCKET, SO_ERROR) == 0);
}

static void check_name(int fd, int (*get)(int, struct sockaddr *, socklen_t *), const void *name, socklen_t size) {
  struct sockaddr_un shown;
  socklen_t length = sizeof shown;
  CHECK(get(fd, (struct sockaddr *)&shown, &length) == 0 && length == size && memcmp(&shown, name, size) == 0);
}

static void check_names(struct sockaddr_un name, socklen_t size) {
  int listener = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM, 0);
  CHECK(bind(listener, (struct sockaddr *)&name, size) == 0 && listen(listener, 1) == 0);
  FAILS(bind(client, (struct sockaddr *)&name, size), EADDRINUSE);
  CHECK(connect(client, (struct sockaddr *)&name, size) == 0);
  check_name(listener, (void *)getsockname, &name, size);
  check_name(client, (void *)getpeername, &name, size);
  check_name(accept(listener, NULL, NULL), (void *)getsockname, &name, size);
}

static void check_unix(void) {
  const socklen_t offset = offsetof(struct sockaddr_un, sun_path);
  struct sockaddr_un name = {AF_UNIX, "./own-7"};
  check_names(name, offset + 8);
  memset(name.sun_path, 'n', sizeof name.sun_path - 1);
  check_names(name, sizeof name);
  snprintf(name.sun_path, sizeof name.sun_path, "%csplitbrain-test-%d", 0, getpid());
  check_names(name, sizeof name);

  int receiver = socket(AF_UNIX, SOCK_DGRAM, 0), sender = socket(AF_UNIX, SOCK_DGRAM, 0);
  name = (struct sockaddr_un){AF_UNIX, "log"};
  FAILS(sendto(sender, "x", 1, 0, ADDRESS(name)), ENOENT);
  set_option(receiver, SOL_SOCKET, SO_PASSCRED, 1);
  CHECK(bind(receiver, ADDRESS(name)) == 0 && bind(sender, (struct sockaddr *)&name, offset) == 0);
  CHECK(sendto(sender, "x", 1, 0, ADDRESS(name)) == 1);
  struct msghdr message = received(receiver);
  CHECK(message.msg_namelen == offset + 6);
  check_name(sender, (void *)getsockname, &sender_name, message.msg_namelen);
  const struct ucred *credentials = (void *)CMSG_DATA(CMSG_FIRSTHDR(&message));
  CHECK(credentials->pid == getpid() && credentials->uid == getuid() && credentials->gid == getgid());
  /* The reply presents the same credentials. */
  message.msg_iov->iov_len = 1;
  CHECK(sendmsg(receiver, &message, 0) == 1 && read(sender, buffer, 9) == 1);
}

int main(void) {
  check_udp();
  check_unix();
  return passed();
}
