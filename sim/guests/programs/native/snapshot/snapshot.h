/*
 * Saves an instance between two requests, and resumes it any number of times. Saving changes nothing that a program
 * sees.
 *
 * - Each process forks a frozen copy, which holds its private memory. To resume, that copy forks again (`processes.c`).
 * - Descriptors are described, and created again (`descriptors.c`, `sockets.c`, `epoll.c`).
 * - Files are copied, unless an earlier snapshot has the same contents (`files.c`).
 * - `struct shared` and the supervisor's own tables are copied (`state.c`).
 *
 * Only one copy of an instance lives at a time, so shared memory and files without a name are restored in place.
 * Both a save and a resume may decline. The simulator then repeats the requests instead, so rare states need no code.
 */
#pragma once
#include "../supervisor/supervisor.h"

#define MAILBOX (&shared->mailbox)
/* An address in shared memory, as a program has it. */
#define THEIRS(pointer) (SHARED_ADDRESS + (uintptr_t)((char *)(pointer) - (char *)shared))
/* In place of a slot of `processes`. */
#define SUPERVISOR (-1)
#define DELETED " (deleted)"

/* A growing array in `now`. ADD returns a cleared element, and invalidates pointers to the others. */
#define LIST(type, name) \
  type *name; \
  int name##_count
#define ADD(name) ((__typeof__(now->name))add_element(&now->name, &now->name##_count, sizeof *now->name))
#define FOR(one, name) \
  for (__typeof__(now->name) one = now->name; one != NULL && one < now->name + now->name##_count; one++)
#define EACH_LINE(line, text) for (char *rest_ = (text), *line; (line = strsep(&rest_, "\n")) != NULL;)

/* A real file. `birth` is 0 if the file system does not say. */
struct identity {
  uint64_t device, inode, birth;
};

/* An entry of the private layer. Each folder is followed by its entries, sorted by name, up to the index `end`. */
struct entry {
  char *path, *target;
  mode_t mode;
  struct identity was;
  /* `first_link` is the index of an earlier entry of the same file, or 0. */
  int content, first_link, end;
};

enum kind { NAMED, UNNAMED, PIPE, EVENT, EPOLL, INOTIFY, SOCKET };

/* An open file description. */
struct object {
  enum kind kind;
  /* Ours, during a save or a resume. `held` keeps a file without a name for as long as the snapshot exists. */
  int fd, held;
  int flags, error_mark, seals, content;
  struct stat status;
  off_t position;
  char *path;
  /* Unread bytes. */
  char *data;
  size_t bytes;
  /* A pipe's size, or a listener's backlog. */
  int capacity;
  /* Of an eventfd. */
  uint64_t count;
  int is_semaphore;
  struct unix_socket *socket;
};

struct slot {
  int process, fd, object;
  bool closes_on_exec;
};

/* An entry of one of the kernel's epoll instances. */
struct interest {
  int epoll, fd, object;
  uint32_t events;
  uint64_t data;
};

struct lock {
  int process, fd;
  /* The first letter of FLOCK, OFDLCK or POSIX. */
  char family;
  struct flock range;
};

/* A mapping that `fork` does not copy. It has a `path` if it shows a named file, and a `stash` for other contents. */
struct area {
  int process, access, advice;
  bool may_write;
  uintptr_t start, bytes, offset, stash;
  uint64_t device, inode;
  char *path;
};

/* A private file that a frozen process maps privately, so that a change to it spoils the snapshot. */
struct pin {
  int fd;
  struct stat status;
};

struct frozen {
  int process, real_id, word;
  char *folder;
};

/* A file or a process that a resume has replaced. */
struct move {
  struct identity from, to;
};

struct snapshot {
  LIST(struct entry, entries);
  LIST(struct object, objects);
  LIST(struct slot, slots);
  LIST(struct interest, interests);
  LIST(struct lock, locks);
  LIST(struct area, areas);
  LIST(struct pin, pins);
  LIST(struct frozen, frozen);
  LIST(struct move, moves);
  /* What `keep_bytes` was given, in order. */
  LIST(char *, kept);
  LIST(void *, allocations);
  /* An upper bound of its memory and files. */
  uint64_t bytes;
};

/* snapshot.c */
extern struct snapshot *now;
/* Returns the result of a call, and declines if it is negative. */
long must(long result, const char *what);
void *add_element(void *list, int *count, size_t size);
/* Cleared memory that is freed with the snapshot. */
void *allocate(size_t size);
char *copy_text(const char *text);
/* These two return a static buffer. */
char *read_text(const char *format, int first, int second);
char *read_link(const char *path);
/* Moves a new descriptor above every number that a program uses. */
int lift(long fd, const char *what);
bool is_deleted(const char *path);

/* remote.c */
void prepare_carrier(void);
void empty_carrier(void);
/* A parked thread or a frozen process. */
struct remote {
  uint32_t *word;
  int real_id;
};
struct remote main_thread(int process);
long command(struct remote remote, enum command kind, uintptr_t a, uintptr_t b, uintptr_t c);
#define QUEUE_SIX(number, a, b, c, d, e, f, ...) \
  queue_call((struct remote_call){number, {(long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f)}})
/* QUEUE(close, fd) adds a system call to those that `flush_calls` has a program make. */
#define QUEUE(name, ...) QUEUE_SIX(SYS_##name, ##__VA_ARGS__, 0, 0, 0, 0, 0, 0, 0)
void queue_call(struct remote_call call);
void flush_calls(struct remote remote);
/* Copies bytes into the mailbox, until the next flush. Returns the program's address for them. */
uintptr_t lend(const void *bytes, size_t size);
/* Returns our copy of a program's descriptor. */
int take_descriptor(struct remote remote, int fd);
/* Queues the calls with which a program receives a copy of ours, as its lowest free descriptor. */
void give_descriptor(int fd, bool closes_on_exec);

/* state.c */
void begin_keeping(bool is_restoring);
/* Saves or restores the supervisor's tables. */
void keep_tables(void);
void keep_shared(void);
/* Puts the real inodes of restored files into the shared tables. */
void apply_moves(void);

/* files.c */
struct identity identify(int folder, const char *path);
bool is_private(const char *path);
/* Returns the number of a stored copy of a regular file. Unless it is `volatile`, later saves may share that. */
int store_content(int fd, bool is_volatile);
void restore_content(int content, int fd);
void release_content(int content);
void save_files(void);
void restore_files(void);
/* NULL unless a saved file has a name for this inode. */
const struct entry *entry_with(uint64_t inode);
/* Opens a restored file by the path that the kernel showed, which may be a removed name of a file that has another. */
int open_again(const char *path, uint64_t inode, int flags);

/* descriptors.c */
/* Takes over `copy`. Returns the index of its object. */
int add_object(int copy);
void collect_descriptors(int process);
void describe_objects(void);
void create_objects(void);
void close_objects(void);
/* The process has no descriptors yet. */
void hand_over_descriptors(int process, int old_real_id);

/* sockets.c, epoll.c */
void describe_socket(struct object *object);
void create_socket(struct object *object);
void adjust_socket(const struct object *object);
/* Whether the process with this real id had made the socket listen. */
bool is_listener_of(const struct object *object, int real_id);
void restore_peers(void);
void describe_epoll(const struct object *epoll);
void restore_interests(void);

/* processes.c */
void prepare_threads(void);
void describe_memory(int process);
bool is_mapped_shared(uint64_t inode);
/* Called once the files are saved. */
void settle_mappings(void);
void freeze(int process);
void check_pins(void);
void thaw(const struct frozen *frozen);
/* The real id that a saved process has after a resume, or `real_id` itself if no process had it. */
int moved_id(int real_id);
void end_frozen(const struct frozen *frozen);
