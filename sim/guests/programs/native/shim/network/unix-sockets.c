/* Unix sockets are real. A program reaches only those of its own instance, and sees its own names and ids on them. */
#include "../shim.h"

#define PATH_OFFSET offsetof(struct sockaddr_un, sun_path)
#define CONTROL_BYTES 4096

/* An address for the kernel. `file` is the descriptor through which it leads, or -1. */
struct route {
  struct sockaddr_un address;
  socklen_t length;
  long file;
};

static struct place place;

/* The supervisor's id keeps it apart from other instances' names. */
static struct route abstract_route(int number) {
  struct route route = {.address.sun_family = AF_UNIX, .file = -1};
  append_number(route.address.sun_path + 1, sizeof route.address.sun_path - 1, (unsigned long)shared->supervisor_id);
  append_name_number(route.address.sun_path + 1, sizeof route.address.sun_path - 1, number);
  route.length = (socklen_t)(PATH_OFFSET + 1 + strlen(route.address.sun_path + 1));
  return route;
}

static struct route route_through(long file) {
  struct route route = {.address.sun_family = AF_UNIX, .length = sizeof route.address, .file = file};
  append(route.address.sun_path, sizeof route.address.sun_path, link_to((int)file));
  return route;
}

/* It is bound to a name with its number, which it keeps when its file is renamed. */
static long bind_at(int fd, const char *real, int number) {
  long folder = open_parent(real);
  if (folder < 0) return folder;
  struct route route = route_through(folder);
  append(route.address.sun_path, sizeof route.address.sun_path, "/");
  append_name_number(route.address.sun_path, sizeof route.address.sun_path, number);
  long result = RAW(bind, fd, &route.address, route.length);
  if (result == 0 && (result = RAW(renameat2, AT_FDCWD, route.address.sun_path, AT_FDCWD, real, 0)) < 0)
    RAW(unlinkat, AT_FDCWD, route.address.sun_path, 0);
  RAW(close, folder);
  return result;
}

static long bind_path(int fd, const char *path, int number) {
  long error = begin_entry(AT_FDCWD, path, &place);
  if (error == 0) error = bind_at(fd, place.real, number);
  if (error == 0) finish_entry(&place, S_IFSOCK | ACCESSPERMS);
  return error == -EEXIST ? -EADDRINUSE : error;
}

/* The path could be that of the machine's syslog. */
static long open_own_socket(const char *path) {
  long error = resolve_existing(AT_FDCWD, path, 0, &place);
  if (error < 0) return error;
  if (place.at.node->kind != NODE_PRIVATE) return S_ISSOCK(place.at.node->mode) ? -ENOENT : -ECONNREFUSED;
  error = check_access(place.at.node, W_OK);
  return error < 0 ? error : RAW(openat, AT_FDCWD, place.real, O_PATH | O_CLOEXEC);
}

static long bind_name(int fd, const struct unix_name *name) {
  int number = number_of_name(name, true);
  if (name->bytes[0] != '\0') return bind_path(fd, name->bytes, number);
  struct route route = abstract_route(number);
  return RAW(bind, fd, &route.address, route.length);
}

static long bind_automatically(int fd) {
  socklen_t length = 0;
  long result = RAW(getsockname, fd, NULL, &length);
  if (result < 0 || length > PATH_OFFSET) return result;
  do {
    struct unix_name name = next_unix_name();
    result = bind_name(fd, &name);
  } while (result == -EADDRINUSE);
  return result;
}

/* Returns an error if it is no socket. */
static long option_at(int fd, int name) {
  int value;
  long error =
      fd >= MAX_DESCRIPTORS ? -EBADF : RAW(getsockopt, fd, SOL_SOCKET, name, &value, &(socklen_t){sizeof value});
  return error < 0 ? error : value;
}

static bool has_family(const void *address, socklen_t length, sa_family_t wanted) {
  sa_family_t family;
  if (address == NULL || length < sizeof family) return false;
  memcpy(&family, address, sizeof family);
  return family == wanted;
}

long bind_unix(int fd, const void *address, socklen_t length) {
  long error = option_at(fd, SO_TYPE);
  if (error < 0) return error;
  if (length == PATH_OFFSET && has_family(address, length, AF_UNIX)) return bind_automatically(fd);
  struct unix_name name;
  error = read_unix_name(address, length, &name);
  return error < 0 ? error : bind_name(fd, &name);
}

/* The caller closes `route->file`. With SO_PASSCRED, the kernel would give the sender a random name. */
static long find_route(int fd, const void *address, socklen_t length, struct route *route) {
  struct unix_name name;
  long passes_credentials = option_at(fd, SO_PASSCRED);
  long error = passes_credentials < 0 ? passes_credentials : read_unix_name(address, length, &name);
  if (error == 0 && passes_credentials) error = bind_automatically(fd);
  if (error < 0) return error;
  if (name.bytes[0] == '\0') {
    int number = number_of_name(&name, false);
    *route = abstract_route(number < 0 ? MAX_UNIX_NAMES : number);
    return 0;
  }
  long file = open_own_socket(name.bytes);
  if (file >= 0) *route = route_through(file);
  return MIN(file, 0);
}

static long connect_now(int fd, const void *address, socklen_t length) {
  struct route route;
  long result = find_route(fd, address, length, &route);
  if (result < 0) return result;
  long flags = RAW(fcntl, fd, F_GETFL);
  RAW(fcntl, fd, F_SETFL, flags | O_NONBLOCK);
  result = RAW(connect, fd, &route.address, route.length);
  RAW(fcntl, fd, F_SETFL, flags);
  if (route.file >= 0) RAW(close, route.file);
  return result;
}

long connect_unix(int fd, const void *address, socklen_t length) {
  if (has_family(address, length, AF_UNSPEC) && option_at(fd, SO_TYPE) >= 0) return RAW(connect, fd, address, length);
  for (struct blocking call = {fd};;) {
    long result = connect_now(fd, address, length);
    if (result != -EAGAIN || (result = await_socket(&call, 0)) < 0) return result;
  }
}

long accept_unix(int fd, void *address, socklen_t *length, int flags) {
  for (struct blocking call = {fd};;) {
    long is_listening = option_at(fd, SO_ACCEPTCONN);
    if (is_listening < 0) return is_listening;
    if (!is_listening || is_readable(fd)) break;
    long error = await_socket(&call, POLLIN);
    if (error < 0) return error;
  }
  struct sockaddr_un real;
  socklen_t real_length = sizeof real;
  long accepted = within_limit(RAW(accept4, fd, &real, &real_length, flags));
  if (accepted >= 0) write_unix_name(&real, real_length, address, length);
  return accepted;
}

long get_unix_address(const struct call *call) {
  struct sockaddr_un real;
  socklen_t real_length = sizeof real;
  int fd = (int)call->arguments[0];
  long error = fd >= MAX_DESCRIPTORS ? -EBADF : raw_call(call->number, fd, (long)&real, (long)&real_length, 0, 0, 0);
  if (error < 0) return error;
  if (call->arguments[2] == 0) return -EFAULT;
  write_unix_name(&real, real_length, (void *)call->arguments[1], (socklen_t *)call->arguments[2]);
  return 0;
}

static struct ucred credentials_of(const struct process *process) {
  if (process == NULL) return (struct ucred){1, own_credentials()->user.effective, own_credentials()->group.effective};
  return (struct ucred){process->id, process->credentials.user.effective, process->credentials.group.effective};
}

/* `size` may be less than a whole `struct ucred`. */
static void show_credentials(void *bytes, size_t size) {
  struct ucred credentials = {0};
  size = MIN(size, sizeof credentials);
  memcpy(&credentials, bytes, size);
  if (credentials.pid == 0 && size == sizeof credentials) return;
  const struct process *owner = NULL;
  EACH_PROCESS(process)
    if (process->state != PROCESS_FREE && process->real_id == credentials.pid) owner = process;
  credentials = credentials_of(owner);
  memcpy(bytes, &credentials, size);
}

long get_unix_option(const struct call *call) {
  long result = (int)call->arguments[0] >= MAX_DESCRIPTORS ? -EBADF : pass_through(call);
  if (result != 0 || (int)call->arguments[1] != SOL_SOCKET || (int)call->arguments[2] != SO_PEERCRED) return result;
  correct_peer((int)call->arguments[0], (void *)call->arguments[3], *(socklen_t *)call->arguments[4]);
  show_credentials((void *)call->arguments[3], *(socklen_t *)call->arguments[4]);
  return result;
}

static bool is_control(const struct cmsghdr *control, int type) {
  return control->cmsg_level == SOL_SOCKET && control->cmsg_type == type;
}

/* Replaces the message's ancillary data with a copy in which credentials are the real ones. */
static long use_real_credentials(struct msghdr *message) {
  static char copy[CONTROL_BYTES] __attribute__((aligned(8)));
  if (message->msg_control == NULL || message->msg_controllen > sizeof copy) return 0;
  message->msg_control = memcpy(copy, message->msg_control, message->msg_controllen);
  for (struct cmsghdr *control = NULL; (control = next_control(message, control)) != NULL;) {
    if (!is_control(control, SCM_CREDENTIALS) || control->cmsg_len != CMSG_LEN(sizeof(struct ucred))) continue;
    struct ucred *given = (struct ucred *)CMSG_DATA(control), own = credentials_of(current_process());
    if (given->pid != own.pid || given->uid != own.uid || given->gid != own.gid) return -EPERM;
    *given = (struct ucred){current_process()->real_id, (uid_t)RAW(getuid), (gid_t)RAW(getgid)};
  }
  return 0;
}

/* If the path leads nowhere, the kernel gets an unused name, because its other errors come first. */
static long send_to_name(int fd, struct msghdr message, int flags) {
  struct route route = abstract_route(MAX_UNIX_NAMES);
  long error = find_route(fd, message.msg_name, message.msg_namelen, &route);
  if (error == -EINVAL || error == -EFAULT) return error;
  message.msg_name = &route.address;
  message.msg_namelen = route.length;
  long result = RAW(sendmsg, fd, &message, flags | MSG_DONTWAIT);
  if (route.file >= 0) RAW(close, route.file);
  return error < 0 && result == -ECONNREFUSED ? error : result;
}

long send_unix(int fd, struct msghdr message, int flags) {
  long error = use_real_credentials(&message);
  if (error < 0) return error;
  /* Only a datagram goes where its address says. */
  bool has_name = message.msg_name != NULL && message.msg_namelen != 0 && option_at(fd, SO_TYPE) == SOCK_DGRAM;
  long result = has_name ? send_to_name(fd, message, flags) : RAW(sendmsg, fd, &message, flags | MSG_DONTWAIT);
  if (result == -EPIPE) adopt_sigpipe();
  return result;
}

/* The kernel's timestamps are of the real clock, so they become the time of the read. */
static void show_control(struct cmsghdr *control) {
  size_t size = control->cmsg_len - sizeof *control;
  struct timespec now = timespec_of(shared->wall);
  if (is_control(control, SO_TIMESTAMP)) now.tv_nsec /= MICROSECOND;
  if (is_control(control, SO_TIMESTAMP) || is_control(control, SO_TIMESTAMPNS))
    memcpy(CMSG_DATA(control), &now, MIN(size, sizeof now));
  if (is_control(control, SCM_CREDENTIALS)) show_credentials(CMSG_DATA(control), size);
}

long receive_unix(int fd, struct msghdr *message, int flags) {
  struct sockaddr_un real;
  struct msghdr own = *message;
  own.msg_name = &real;
  own.msg_namelen = sizeof real;
  long result = RAW(recvmsg, fd, &own, flags | MSG_DONTWAIT);
  if (result < 0) return result;
  message->msg_flags = own.msg_flags;
  message->msg_controllen = own.msg_controllen;
  write_unix_name(&real, own.msg_namelen, message->msg_name, &message->msg_namelen);
  for (struct cmsghdr *control = NULL; (control = next_control(message, control)) != NULL;) show_control(control);
  return result;
}
