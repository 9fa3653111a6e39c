/* Has parked threads and frozen processes carry out commands, and passes descriptors to and from them. */
#include "snapshot.h"
#include <linux/futex.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>

/* The other end of CARRY_FD. */
static int carrier;
static size_t lent_bytes;

void prepare_carrier(void) {
  int pair[2];
  check(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, pair), "socketpair");
  check(dup2(pair[1], CARRY_FD), "dup2");
  check(close(pair[1]), "close");
  carrier = pair[0];
}

void empty_carrier(void) {
  while (read(carrier, &(char){0}, 1) > 0 || read(CARRY_FD, &(char){0}, 1) > 0) continue;
  MAILBOX->call_count = 0;
  lent_bytes = 0;
}

struct remote main_thread(int process) {
  return (struct remote){&find_task(shared->processes[process].id)->turn, shared->processes[process].real_id};
}

/* The kernel may kill any process when memory is short. */
static bool has_ended(int real_id) {
  siginfo_t info = {0};
  return waitid(P_PID, (id_t)real_id, &info, WEXITED | WNOHANG | WNOWAIT | __WALL) < 0 || info.si_pid != 0;
}

long command(struct remote remote, enum command kind, uintptr_t a, uintptr_t b, uintptr_t c) {
  enum { MAX_SECONDS = 120 };
  MAILBOX->command = kind;
  memcpy(MAILBOX->values, (uintptr_t[]){a, b, c}, sizeof MAILBOX->values);
  __atomic_store_n(remote.word, COMMAND_TURN, __ATOMIC_RELEASE);
  RAW(futex, remote.word, FUTEX_WAKE, 1);
  for (int seconds = 0; __atomic_exchange_n(&MAILBOX->done, 0, __ATOMIC_ACQUIRE) == 0;) {
    if (RAW(futex, &MAILBOX->done, FUTEX_WAIT, 0, &(struct timespec){.tv_sec = 1}) != -ETIMEDOUT) continue;
    if (poll(&(struct pollfd){STDIN_FILENO, 0, 0}, 1, 0) > 0) shut_down();
    errno = ETIMEDOUT;
    if (++seconds == MAX_SECONDS) fail("a command for a snapshot");
    if (!has_ended(remote.real_id)) continue;
    *remote.word = 0;
    decline("a process was killed");
  }
  errno = (int)-MAILBOX->result;
  return must(MAILBOX->result, "a call in a program");
}

void queue_call(struct remote_call call) {
  if (MAILBOX->call_count == COUNT(MAILBOX->calls)) decline("too many calls at once");
  MAILBOX->calls[MAILBOX->call_count++] = call;
}

void flush_calls(struct remote remote) {
  if (MAILBOX->call_count > 0) command(remote, COMMAND_CALLS, 0, 0, 0);
  MAILBOX->call_count = 0;
  lent_bytes = 0;
}

uintptr_t lend(const void *bytes, size_t size) {
  ASSERT(lent_bytes + size <= sizeof MAILBOX->data);
  char *copy = memcpy(MAILBOX->data + lent_bytes, bytes, size);
  lent_bytes += (size + 15) / 16 * 16;
  return THEIRS(copy);
}

/* A message with one descriptor. */
struct parcel {
  struct msghdr envelope;
  struct iovec part;
  char byte;
  char rights[CMSG_SPACE(sizeof(int))] __attribute__((aligned(8)));
};

/* `address` is where its user will find it. */
static struct parcel *wrap(struct parcel *parcel, int fd, uintptr_t address) {
  struct parcel *seen = (struct parcel *)address;
  *parcel = (struct parcel){.part = {&seen->byte, 1}};
  parcel->envelope = (struct msghdr){.msg_iov = &seen->part, .msg_iovlen = 1, .msg_control = seen->rights};
  parcel->envelope.msg_controllen = sizeof parcel->rights;
  struct cmsghdr header = {.cmsg_len = CMSG_LEN(sizeof fd), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
  memcpy(parcel->rights, &header, sizeof header);
  memcpy(parcel->rights + CMSG_LEN(0), &fd, sizeof fd);
  return parcel;
}

static uintptr_t lend_parcel(int fd) {
  struct parcel parcel;
  return lend(wrap(&parcel, fd, THEIRS(MAILBOX->data + lent_bytes)), sizeof parcel);
}

int take_descriptor(struct remote remote, int fd) {
  QUEUE(sendmsg, CARRY_FD, lend_parcel(fd));
  flush_calls(remote);
  struct parcel own;
  must(recvmsg(carrier, &wrap(&own, -1, (uintptr_t)&own)->envelope, MSG_CMSG_CLOEXEC), "receiving a descriptor");
  if (own.envelope.msg_flags & MSG_CTRUNC) decline("too many descriptors");
  memcpy(&fd, own.rights + CMSG_LEN(0), sizeof fd);
  return fd;
}

void give_descriptor(int fd, bool closes_on_exec) {
  struct parcel own;
  must(sendmsg(carrier, &wrap(&own, fd, (uintptr_t)&own)->envelope, 0), "sending a descriptor");
  QUEUE(recvmsg, CARRY_FD, lend_parcel(-1), closes_on_exec ? MSG_CMSG_CLOEXEC : 0);
}
