/* Named pipes, record locks, and the calls that copy or erase data. */
#include "check.h"
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/uio.h>

static char text[8192];

static int has(int fd, const char *expected, size_t length) {
  return pread(fd, text, sizeof text, 0) == (ssize_t)length && memcmp(text, expected, length) == 0;
}

static void check_named_pipes(void) {
  CHECK(mkfifo("requests", 0600) == 0 && mkfifo("replies", 0600) == 0);
  FAILS(open("requests", O_WRONLY | O_NONBLOCK), ENXIO);
  pid_t child = fork();
  if (child == 0) {
    int in = open("requests", O_RDONLY), out = open("replies", O_WRONLY);
    _exit(read(in, text, 4) != 4 || write(out, text, 4) != 4);
  }
  int out = open("requests", O_WRONLY), in = open("replies", O_RDONLY);
  CHECK((fcntl(in, F_GETFL) & O_NONBLOCK) == 0 && in == out + 1);
  CHECK(write(out, "ping", 4) == 4 && read(in, text, 9) == 4 && status_of(child) == 0);
  CHECK(read(in, text, 9) == 0 && close(in) == 0 && close(out) == 0);

  /* A writer that comes and goes at once still releases the reader. */
  if ((child = fork()) == 0) _exit(read(open("requests", O_RDONLY), text, 1));
  CHECK(close(open("requests", O_WRONLY)) == 0 && status_of(child) == 0);
}

static int lock(int fd, int command, off_t byte) {
  return fcntl(fd, command, &(struct flock){.l_type = F_WRLCK, .l_start = byte, .l_len = 1});
}

static void check_locks(void) {
  int fd = open("lock", O_CREAT | O_WRONLY, 0600), ready[2];
  /* An overwrite must not release the lock. */
  CHECK(write(fd, "ab", 2) == 2 && lock(fd, F_SETLK, 0) == 0 && pwrite(fd, "c", 1, 0) == 1 && pipe(ready) == 0);
  pid_t child = fork();
  if (child == 0) {
    if (lock(fd, F_SETLK, 0) == 0 || lock(fd, F_SETLK, 1) < 0 || write(ready[1], "", 1) < 0) _exit(2);
    _exit(lock(fd, F_SETLKW, 0) < 0 && errno == EDEADLK);
  }
  CHECK(close(ready[1]) == 0 && read(ready[0], text, 1) == 1);
  int is_refused = lock(fd, F_SETLKW, 1) < 0 && errno == EDEADLK;
  CHECK(close(fd) == 0 && is_refused + status_of(child) == 1);
}

static void check_splice(void) {
  int from = open("from", O_CREAT | O_RDWR, 0600), to = open("to", O_CREAT | O_RDWR, 0600), a[2], b[2], pair[2];
  CHECK(write(from, "abcdef", 6) == 6 && pipe(a) == 0 && pipe(b) == 0 &&
        socketpair(AF_UNIX, SOCK_STREAM, 0, pair) == 0);
  off_t offset = 1, target = 2;
  FAILS(splice(from, &offset, to, NULL, 1, 0), EINVAL);
  FAILS(splice(a[0], &offset, to, NULL, 1, 0), ESPIPE);
  FAILS(splice(a[0], NULL, to, NULL, 1, SPLICE_F_NONBLOCK), EAGAIN);
  CHECK(splice(from, &offset, a[1], NULL, 99, 0) == 5 && offset == 6 && splice(from, NULL, a[1], NULL, 9, 0) == 0);
  CHECK(tee(a[0], b[1], 2, 0) == 2 && splice(a[0], NULL, to, &target, 3, 0) == 3 && has(to, "\0\0bcd", 5));
  CHECK(splice(a[0], NULL, b[1], NULL, 9, 0) == 2 && splice(b[0], NULL, pair[0], NULL, 9, 0) == 4);
  CHECK(splice(pair[1], NULL, a[1], NULL, 3, 0) == 3 && read(a[0], text, 9) == 3 && memcmp(text, "bce", 3) == 0);
  CHECK(read(pair[1], text, 9) == 1 && text[0] == 'f');

  long start = now_ms();
  pid_t child = fork();
  if (child == 0) _exit(usleep(20000) < 0 || vmsplice(a[1], &(struct iovec){"xy", 2}, 1, 0) != 2);
  CHECK(splice(a[0], NULL, to, NULL, 9, 0) == 2 && has(to, "xybcd", 5) && status_of(child) == 0);
  CHECK(now_ms() - start >= 19);

  offset = 4;
  CHECK(copy_file_range(from, &offset, to, NULL, 99, 0) == 2 && offset == 6 && has(to, "xyefd", 5));
  offset = 0;
  target = 1;
  FAILS(copy_file_range(from, &offset, from, &target, 3, 0), EINVAL);
  FAILS(copy_file_range(from, &offset, a[1], NULL, 3, 0), EINVAL);
  FAILS(copy_file_range(from, &offset, open("to", O_WRONLY | O_APPEND), NULL, 3, 0), EBADF);
  FAILS(sendfile(open("to", O_WRONLY | O_APPEND), from, &offset, 3), EINVAL);
  FAILS(sendfile(open("to", O_RDONLY), from, &offset, 3), EBADF);
}

static void check_files(void) {
  int fd = open("file", O_CREAT | O_RDWR, 0600);
  CHECK(pwritev2(fd, &(struct iovec){"abcd", 4}, 1, 0, RWF_DSYNC) == 4);
  CHECK(pwritev2(fd, &(struct iovec){"ef", 2}, 1, 0, RWF_APPEND) == 2 && has(fd, "abcdef", 6));
  FAILS(pwritev2(fd, &(struct iovec){"x", 1}, 1, 0, 1 << 30), EOPNOTSUPP);
  CHECK(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 1, 2) == 0 && has(fd, "a\0\0def", 6));
  FAILS(fallocate(fd, FALLOC_FL_PUNCH_HOLE, 1, 2), EOPNOTSUPP);
  FAILS(fallocate(fd, 0, 0, 0), EINVAL);
  FAILS(fallocate(open("file", O_RDONLY), 0, 0, 1), EBADF);
  /* The real folder may be on tmpfs, which lacks this mode. */
  if (fallocate(fd, FALLOC_FL_ZERO_RANGE, 5, 3) == 0) CHECK(has(fd, "a\0\0de\0\0\0", 8));
  else CHECK(errno == EOPNOTSUPP && !IS_SIMULATED);

  char *memory = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  memory[0] = 'z';
  CHECK(msync(memory, 1, MS_SYNC) == 0 && pwrite(fd, "y", 1, 1) == 1 && ftruncate(fd, 2) == 0 && has(fd, "zy", 2));
  FAILS(msync(memory + 1, 1, MS_SYNC), EINVAL);
  CHECK(munmap(memory, 4096) == 0);
  FAILS(msync(memory, 1, MS_SYNC), ENOMEM);
}

static void check_cookies(void) {
  int fd = inotify_init();
  CHECK(inotify_add_watch(fd, ".", IN_MOVE) >= 0 && rename("file", "moved") == 0);
  struct inotify_event events[4];
  CHECK(read(fd, events, sizeof events) == sizeof events && events[0].cookie == events[2].cookie);
  CHECK(IS_SIMULATED ? events[0].cookie == 1 : events[0].cookie != 0);
}

static void check_watched_removals(void) {
  int fd = inotify_init1(IN_NONBLOCK), file = creat("watched", 0600);
  CHECK(write(file, "x", 1) == 1 && close(file) == 0 && close(creat("next", 0600)) == 0 && mkdir("folder", 0700) == 0);
  CHECK(inotify_add_watch(fd, "watched", IN_DELETE_SELF) == 1 && inotify_add_watch(fd, "folder", IN_DELETE_SELF) == 2);
  CHECK(rename("next", "watched") == 0 && rmdir("folder") == 0);
  struct inotify_event events[4];
  CHECK(read(fd, events, sizeof events) == sizeof events);
  CHECK(events[0].mask == IN_DELETE_SELF && events[0].wd == 1 && events[2].mask == IN_DELETE_SELF && events[2].wd == 2);
}

static void check_limit(void) {
  int last = dup(0), ends[2];
  CHECK(setrlimit(RLIMIT_NOFILE, &(struct rlimit){last + 1, last + 1}) == 0);
  FAILS(open("moved", O_RDONLY), EMFILE);
  FAILS(dup(0), EMFILE);
  FAILS(dup2(0, last + 1), EBADF);
  FAILS(fcntl(0, F_DUPFD, last + 1), EINVAL);
  CHECK(close(last) == 0);
  FAILS(pipe(ends), EMFILE);
  CHECK(dup(0) == last && unlink("moved") == 0);
}

int main(void) {
  check_named_pipes();
  check_locks();
  check_splice();
  check_files();
  check_cookies();
  check_watched_removals();
  check_limit();
  return passed();
}
