/* Messages from a program to its supervisor. */
#include "shim.h"

void notify(struct message message, const void *bytes, int fd) {
  struct iovec parts[] = {{&message, sizeof message}, {(void *)bytes, message.length}};
  struct {
    struct cmsghdr header;
    int fd;
  } rights = {{.cmsg_len = CMSG_LEN(sizeof fd), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS}, fd};
  struct msghdr envelope = {.msg_iov = parts, .msg_iovlen = COUNT(parts)};
  if (fd >= 0) {
    envelope.msg_control = &rights;
    envelope.msg_controllen = sizeof rights;
  }
  /* Without a supervisor there is nothing to report to. */
  if (RAW(sendmsg, CONTROL_FD, &envelope, MSG_NOSIGNAL) < 0) RAW(exit_group, 70);
}

void refuse(enum refusal refusal, long number, const char *text) {
  static char bytes[MAX_PATH];
  if (shared->traces_calls) trace_unfinished();
  bytes[0] = '\0';
  append(bytes, sizeof bytes, current_process()->name);
  size_t length = strlen(bytes) + 1;
  bytes[length] = '\0';
  append(bytes + length, sizeof bytes - length, text);
  length += strlen(bytes + length);
  notify((struct message){RECORD_REFUSED, refusal, (uint32_t)length, {(uint32_t)number}}, bytes, -1);
  for (;;) RAW(ppoll, NULL, 0, NULL, NULL, 8);
}

long require(long result, const char *what) {
  if (is_error(result)) refuse(REFUSED_INTERNAL, -result, what);
  return result;
}

void fail_assertion(const char *text) { refuse(REFUSED_ASSERTION, 0, text); }
