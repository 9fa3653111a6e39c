/* Describes the open files of the programs and of the supervisor, and creates them again. */
#include "snapshot.h"
#include <dirent.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>

/* The kernel's O_LARGEFILE on x86-64. `open` sets it, and `pipe` does not. */
#define OPENED_BY_PATH 0100000
/* More than this could fill the carrier. */
#define DESCRIPTORS_AT_ONCE 64

/* Docker forbids `kcmp`, so this changes a property of one description, and looks whether the other has it too. */
static bool is_same_description(const struct object *object, int fd, const struct stat *status) {
  if (object->status.st_ino != status->st_ino || object->status.st_dev != status->st_dev) return false;
  int before = fcntl(fd, F_GETSIG), other = before % SIGNALS + 1;
  if (before < 0 || fcntl(object->fd, F_GETSIG) != before) return false;
  must(fcntl(fd, F_SETSIG, other), "F_SETSIG");
  bool is_shared = fcntl(object->fd, F_GETSIG) == other;
  check(fcntl(fd, F_SETSIG, before), "F_SETSIG");
  return is_shared;
}

int add_object(int copy) {
  struct stat status;
  check(fstat(copy, &status), "fstat");
  FOR(object, objects) {
    if (!is_same_description(object, copy, &status)) continue;
    close(copy);
    return (int)(object - now->objects);
  }
  struct object object = {.fd = lift(copy, "dup"), .held = -1, .status = status};
  *ADD(objects) = object;
  return now->objects_count - 1;
}

static void add_slot(int process, int fd) {
  struct slot slot = {process, fd, add_object(take_descriptor(main_thread(process), fd)), false};
  EACH_LINE(line, read_text("/proc/%d/fdinfo/%d", shared->processes[process].real_id, fd)) {
    char family[16], type[16], last[24];
    unsigned flags;
    long start;
    if (sscanf(line, "flags: %o", &flags) == 1) slot.closes_on_exec = flags & O_CLOEXEC;
    if (sscanf(line, "lock: %*d: %15s %*s %15s %*d %*s %ld %23s", family, type, &start, last) != 4) continue;
    struct flock range = {.l_type = type[0] == 'W' ? F_WRLCK : F_RDLCK, .l_start = start};
    range.l_len = strcmp(last, "EOF") == 0 ? 0 : atol(last) - start + 1;
    /* The snapshot would hold the description, and with it the lock. */
    if (family[0] != 'P' && now->objects[slot.object].status.st_nlink == 0) decline("a lock on a file without a name");
    *ADD(locks) = (struct lock){process, fd, family[0], range};
  }
  *ADD(slots) = slot;
}

/* In ascending order. */
void collect_descriptors(int process) {
  static bool is_open[DESCRIPTOR_LIMIT];
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/fd", shared->processes[process].real_id);
  DIR *folder = opendir(path);
  if (folder == NULL) decline("a process whose descriptors cannot be listed");
  memset(is_open, 0, sizeof is_open);
  for (const struct dirent *entry; (entry = readdir(folder)) != NULL;)
    if (entry->d_name[0] != '.' && atoi(entry->d_name) < DESCRIPTOR_LIMIT) is_open[atoi(entry->d_name)] = true;
  closedir(folder);
  for (int fd = 0; fd < DESCRIPTOR_LIMIT; fd++)
    if (is_open[fd] && (fd < MAX_DESCRIPTORS || fd >= FIRST_WATCH_FD || fd == CONTROL_FD || fd == READY_FD))
      add_slot(process, fd);
}

/* More than a page might fill the new pipe at another point, because the kernel counts pages. */
static void describe_pipe(struct object *object) {
  int bytes = 0, copy[2];
  if (object->path[0] == '/') decline("an open named pipe");
  object->capacity = (int)must(fcntl(object->fd, F_GETPIPE_SZ), "F_GETPIPE_SZ");
  if ((object->flags & O_ACCMODE) == O_WRONLY || ioctl(object->fd, FIONREAD, &bytes) < 0 || bytes == 0) return;
  if (bytes > PAGE) decline("a pipe with much unread data");
  object->data = allocate(object->bytes = (size_t)bytes);
  must(pipe2(copy, O_CLOEXEC | O_NONBLOCK), "pipe");
  tee(object->fd, copy[1], object->bytes, SPLICE_F_NONBLOCK);
  ssize_t count = read(copy[0], object->data, object->bytes);
  close(copy[0]);
  close(copy[1]);
  if (count != bytes) decline("a pipe that cannot be copied");
}

/* Older kernels do not show the mode. In that of a semaphore, a read takes only 1. */
static void describe_eventfd(struct object *object) {
  eventfd_t taken = 0;
  const char *count = strstr(read_text("/proc/self/fdinfo/%d", object->fd, 0), "eventfd-count:");
  if (count == NULL) decline("an eventfd without a count");
  object->count = strtoull(count + strlen("eventfd-count:"), NULL, 16);
  const char *mode = strstr(count, "eventfd-semaphore:");
  if (mode != NULL) object->is_semaphore = atoi(mode + strlen("eventfd-semaphore:"));
  else if (object->count != 0) decline("an eventfd of an unknown mode");
  else if (eventfd_write(object->fd, 2) == 0 && eventfd_read(object->fd, &taken) == 0 && taken == 1)
    object->is_semaphore = eventfd_read(object->fd, &taken) == 0;
}

static void describe_file(struct object *object) {
  object->position = lseek(object->fd, 0, SEEK_CUR);
  if (object->status.st_nlink > 0) return;
  object->kind = UNNAMED;
  object->held = lift(dup(object->fd), "dup");
  object->seals = fcntl(object->fd, F_GET_SEALS);
  if (object->seals > F_SEAL_SEAL) decline("a sealed file");
  if (S_ISREG(object->status.st_mode)) object->content = store_content(object->fd, true);
}

static enum kind kind_of(const struct object *object) {
  const char *path = object->path;
  if (S_ISSOCK(object->status.st_mode) && (object->flags & O_PATH) == 0) return SOCKET;
  if (S_ISFIFO(object->status.st_mode) && (object->flags & O_PATH) == 0) return PIPE;
  if (strcmp(path, "anon_inode:[eventpoll]") == 0) return EPOLL;
  if (strcmp(path, "anon_inode:[eventfd]") == 0) return EVENT;
  if (strcmp(path, "anon_inode:inotify") == 0) return INOTIFY;
  if (path[0] != '/' || strncmp(path, "/proc/", strlen("/proc/")) == 0) decline("a descriptor of an unknown kind");
  return NAMED;
}

void describe_objects(void) {
  FOR(object, objects) {
    object->flags = fcntl(object->fd, F_GETFL);
    object->error_mark = fcntl(object->fd, F_GETSIG);
    object->path = copy_text(read_link(link_of(object->fd)));
    object->kind = kind_of(object);
  }
  FOR(object, objects) {
    if (object->kind == EPOLL) describe_epoll(object);
    if (object->kind == SOCKET) describe_socket(object);
    if (object->kind == PIPE) describe_pipe(object);
    /* The numbers of watches go on counting. */
    if (object->kind == INOTIFY && shared->has_watched_files) decline("an inotify watch");
  }
  FOR(object, objects) {
    if (object->kind == EVENT) describe_eventfd(object);
    if (object->kind == NAMED) describe_file(object);
  }
}

void close_objects(void) {
  FOR(object, objects) {
    if (object->fd >= 0) close(object->fd);
    object->fd = -1;
  }
}

/* Creates every description of the pipe. An end that no process held is closed again. */
static void create_pipe(const struct object *first) {
  int ends[2];
  bool is_filled = false;
  must(pipe2(ends, O_CLOEXEC | O_NONBLOCK), "pipe");
  bool is_complete = fcntl(ends[0], F_SETPIPE_SZ, first->capacity) >= 0;
  FOR(object, objects) {
    if (object->kind != PIPE || object->status.st_ino != first->status.st_ino) continue;
    int mode = object->flags & O_ACCMODE;
    bool is_opened = object->flags & OPENED_BY_PATH;
    object->fd = lift(is_opened ? open(link_of(ends[0]), mode | O_NONBLOCK) : dup(ends[mode == O_WRONLY]), "a pipe");
    if (object->bytes == 0 || is_filled) continue;
    is_filled = true;
    is_complete &= write(ends[1], object->data, object->bytes) == (ssize_t)object->bytes;
  }
  close(ends[0]);
  close(ends[1]);
  if (!is_complete) decline("a pipe that cannot be filled");
}

static void restore_unnamed(struct object *object) {
  struct stat status;
  object->fd = lift(dup(object->held), "dup");
  must(fstat(object->fd, &status), "fstat");
  if (status.st_nlink != 0 || fcntl(object->fd, F_GET_SEALS) != object->seals) decline("a file was named or sealed");
  flock(object->fd, LOCK_UN);
  fcntl(object->fd, F_OFD_SETLK, &(struct flock){.l_type = F_UNLCK});
  if (object->content != 0) restore_content(object->content, object->fd);
}

static void open_named(struct object *object) {
  int flags = (object->flags & O_TMPFILE) == O_TMPFILE ? object->flags & ~O_TMPFILE : object->flags;
  object->fd = open_again(object->path, object->status.st_ino, flags);
  if (!is_private(object->path) && identify(object->fd, "").inode != object->status.st_ino)
    decline("a file of the machine was replaced");
}

static void create(struct object *object) {
  switch (object->kind) {
  case NAMED: open_named(object); break;
  case UNNAMED: restore_unnamed(object); break;
  case PIPE: create_pipe(object); break;
  case SOCKET: create_socket(object); break;
  case EPOLL: object->fd = lift(epoll_create1(0), "epoll_create1"); break;
  case INOTIFY: object->fd = lift(inotify_init(), "inotify_init"); break;
  case EVENT:
    object->fd = lift(eventfd(0, object->is_semaphore ? EFD_SEMAPHORE : 0), "eventfd");
    if (object->count > 0) must(eventfd_write(object->fd, object->count), "eventfd");
  }
}

void create_objects(void) {
  FOR(object, objects)
  if (object->fd < 0) create(object);
  FOR(object, objects) {
    if (object->kind == SOCKET) adjust_socket(object);
    if (object->kind == UNNAMED || object->kind == PIPE || object->kind == SOCKET) {
      struct move move = {.to = identify(object->fd, "")};
      move.from = (struct identity){object->status.st_dev, object->status.st_ino, move.to.birth};
      *ADD(moves) = move;
    }
    if (object->flags & O_PATH) continue;
    must(fcntl(object->fd, F_SETFL, object->flags), "F_SETFL");
    must(fcntl(object->fd, F_SETSIG, object->error_mark), "F_SETSIG");
    if (object->kind <= UNNAMED && object->position >= 0) lseek(object->fd, object->position, SEEK_SET);
  }
}

static void lock_again(struct remote thread, const struct lock *lock) {
  if (lock->family == 'F') QUEUE(flock, lock->fd, LOCK_NB | (lock->range.l_type == F_WRLCK ? LOCK_EX : LOCK_SH));
  else QUEUE(fcntl, lock->fd, lock->family == 'O' ? F_OFD_SETLK : F_SETLK, lend(&lock->range, sizeof lock->range));
  flush_calls(thread);
}

/* Each arrives as descriptor 0, so that one comes last. Closing a file ends its record locks, so those follow. */
void hand_over_descriptors(int process, int old_real_id) {
  struct remote thread = main_thread(process);
  for (int index = now->slots_count - 1; index >= 0; index--) {
    const struct slot *slot = &now->slots[index];
    const struct object *object = &now->objects[slot->object];
    if (slot->process != process) continue;
    give_descriptor(object->fd, slot->closes_on_exec);
    /* Its clients see the process that called `listen` as their peer. */
    if (is_listener_of(object, old_real_id)) QUEUE(listen, 0, object->capacity);
    if (slot->fd != 0) QUEUE(dup3, 0, slot->fd, slot->closes_on_exec ? O_CLOEXEC : 0);
    if (slot->fd != 0) QUEUE(close, 0);
    if (MAILBOX->call_count >= DESCRIPTORS_AT_ONCE) flush_calls(thread);
  }
  flush_calls(thread);
  FOR(lock, locks)
  if (lock->process == process) lock_again(thread, lock);
}
