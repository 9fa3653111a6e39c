/* The tables of sockets in /proc/net. */
#include "proc.h"
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/un.h>

#define MAX_LISTED 8192
#define TIME_WAIT_TIMER 3

/* The sockets that processes have descriptors for, in the order of the processes and the descriptors. */
static struct held {
  uint64_t inode;
  uint32_t user;
} held[MAX_LISTED];
static int held_count;
static uint64_t socket_device;
static struct subject holder;

static struct held *find_held(uint64_t inode) {
  for (int at = 0; at < held_count; at++)
    if (held[at].inode == inode) return &held[at];
  return NULL;
}

static void note_descriptor(const char *name, int type) {
  (void)type;
  char link[16] = "fd/";
  struct stat status;
  append(link, sizeof link, name);
  if (RAW(newfstatat, AT_FDCWD, real_proc_path(&holder, link), &status, 0) < 0 || !S_ISSOCK(status.st_mode)) return;
  socket_device = status.st_dev;
  if (held_count < MAX_LISTED && find_held(status.st_ino) == NULL)
    held[held_count++] = (struct held){status.st_ino, holder.process->credentials.user.effective};
}

static void find_held_sockets(void) {
  held_count = 0;
  EACH_PROCESS(process) {
    if (process->state != PROCESS_ALIVE) continue;
    holder = subject_with(process->id);
    list_descriptors(&holder, note_descriptor, 0);
  }
}

/* Each word of an address is in the processor's byte order. */
static void emit_endpoint(int family, struct endpoint endpoint) {
  uint32_t last = __builtin_bswap32(endpoint.address == IPV6_LOOPBACK ? 1 : endpoint.address);
  bool is_mapped = endpoint.address != 0 && endpoint.address != IPV6_LOOPBACK;
  emit(family == AF_INET6 ? " 0000000000000000%s" : " %s", family != AF_INET6 ? ""
                                                           : is_mapped        ? "FFFF0000"
                                                                              : "00000000");
  emit("%08X:%04X", last, endpoint.port);
}

static void emit_header(int family) {
  int gap = family == AF_INET6;
  emit("  sl  local_address%s%s%sst tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n",
       gap ? "                         " : " ", gap ? "remote_address" : "rem_address",
       gap ? "                        " : "   ");
}

static void emit_socket(int row, const struct socket *socket) {
  const struct held *owner = find_held(socket->inode);
  bool is_listening = socket->state == TCP_LISTEN;
  emit("%4d:", row);
  emit_endpoint(socket->family, socket->local);
  emit_endpoint(socket->family, is_listening || socket->state == TCP_CLOSE ? (struct endpoint){0} : socket->peer);
  emit(" %02X %08lX:%08lX 00:00000000 00000000 ", socket->state, socket->unacknowledged,
       is_listening ? (size_t)socket->queued : socket->input.bytes);
  emit("%5u        0 %lu 1 0000000000000000 %s\n", owner == NULL ? 0 : owner->user,
       owner == NULL ? 0 : shown_inode(socket_device, socket->inode),
       socket->kind == SOCKET_STREAM ? "100 0 0 10 0" : "0");
}

static void emit_sockets(enum socket_kind kind, int family) {
  int rows = 0;
  find_held_sockets();
  emit_header(family);
  EACH_SOCKET(socket) {
    bool is_listed = kind == SOCKET_STREAM ? socket->state != TCP_CLOSE : socket->has_port;
    if (socket->kind == kind && socket->family == family && is_listed) emit_socket(rows++, socket);
  }
  EACH_TIME_WAIT(wait) {
    if (kind != SOCKET_STREAM || wait->family != family || wait->until <= shared->steady) continue;
    emit("%4d:", rows++);
    emit_endpoint(family, wait->local);
    emit_endpoint(family, wait->peer);
    emit(" %02X 00000000:00000000 %02X:%08lX 00000000     0        0 0 3 0000000000000000\n", TCP_TIME_WAIT,
         TIME_WAIT_TIMER, (unsigned long)((wait->until - shared->steady) / TICK));
  }
}

void emit_tcp(void) { emit_sockets(SOCKET_STREAM, AF_INET); }
void emit_tcp6(void) { emit_sockets(SOCKET_STREAM, AF_INET6); }
void emit_udp(void) { emit_sockets(SOCKET_DATAGRAM, AF_INET); }
void emit_udp6(void) { emit_sockets(SOCKET_DATAGRAM, AF_INET6); }

/* Unix sockets are real, so the kernel's table describes them. Its order and its other rows are the real machine's. */
enum { ADDRESS, REFERENCES, PROTOCOL, FLAGS, TYPE, STATE, INODE, NAME };

static struct unix_row {
  /* The fields from FLAGS to STATE. Empty if the socket is not in the table. */
  char kind[sizeof "00010000 0001 01"];
  struct sockaddr_un name;
  socklen_t name_length;
} unix_rows[MAX_LISTED];

static void note_unix_row(char *line) {
  uint64_t inode = 0;
  for (const char *at = field_of(line, INODE); *at >= '0' && *at <= '9'; at++)
    inode = 10 * inode + (uint64_t)(*at - '0');
  const struct held *socket = find_held(inode);
  if (socket == NULL || socket_with(inode) != NULL) return;
  struct unix_row *row = &unix_rows[socket - held];
  append(row->kind, sizeof row->kind, field_of(line, FLAGS));
  struct sockaddr_un real = {.sun_family = AF_UNIX};
  append(real.sun_path, sizeof real.sun_path, field_of(line, NAME));
  socklen_t length = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + strlen(real.sun_path));
  if (real.sun_path[0] == '@') real.sun_path[0] = '\0';
  else if (real.sun_path[0] != '\0') length++;
  row->name_length = sizeof row->name;
  write_unix_name(&real, length, &row->name, &row->name_length);
}

void emit_unix(void) {
  find_held_sockets();
  memset(unix_rows, 0, (size_t)held_count * sizeof *unix_rows);
  read_lines("/proc/thread-self/net/unix", note_unix_row);
  emit("Num       RefCount Protocol Flags    Type St Inode Path\n");
  for (int at = 0; at < held_count; at++) {
    const struct unix_row *row = &unix_rows[at];
    if (row->kind[0] == '\0') continue;
    emit("0000000000000000: 00000002 00000000 %s %5lu", row->kind, shown_inode(socket_device, held[at].inode));
    const char *name = row->name.sun_path;
    size_t length = MIN(row->name_length, sizeof row->name) - offsetof(struct sockaddr_un, sun_path);
    if (length > 0) emit(" ");
    for (size_t letter = 0; letter < length && (name[0] == '\0' || name[letter] != '\0'); letter++)
      emit("%c", name[letter] == '\0' ? '@' : name[letter]);
    emit("\n");
  }
}
