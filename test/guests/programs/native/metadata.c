#include "check.h"
#include <dirent.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/xattr.h>

static struct stat before, after;

static int is_later(struct timespec a, struct timespec b) {
  return a.tv_sec > b.tv_sec || (a.tv_sec == b.tv_sec && a.tv_nsec > b.tv_nsec);
}

/* Longer than a tick of the kernel's clock. */
#define CHANGES_ONLY_CTIME(fd, call) \
  do { \
    CHECK(fstat(fd, &before) == 0 && usleep(20000) == 0 && (call) == 0 && fstat(fd, &after) == 0); \
    CHECK(is_later(after.st_ctim, before.st_ctim) && !is_later(after.st_mtim, before.st_mtim)); \
  } while (0)

static void check_times(void) {
  int fd = open("times", O_CREAT | O_RDWR, 0644);
  CHANGES_ONLY_CTIME(fd, chmod("times", 0600));
  CHANGES_ONLY_CTIME(fd, chown("times", getuid(), -1));
  CHANGES_ONLY_CTIME(fd, link("times", "second"));
  CHECK(after.st_nlink == 2);
  CHANGES_ONLY_CTIME(fd, unlink("second"));
  CHECK(futimens(fd, (struct timespec[]){{5, 6}, {7, 8}}) == 0);
  CHECK(futimens(fd, (struct timespec[]){{0, UTIME_OMIT}, {9, 0}}) == 0 && fstat(fd, &after) == 0);
  CHECK(after.st_atime == 5 && after.st_atim.tv_nsec == 6 && after.st_mtime == 9 && after.st_ctime > 1000000000);
  /* gunicorn's heartbeat. */
  CHECK(unlink("times") == 0);
  CHANGES_ONLY_CTIME(fd, fchmod(fd, 0601));
  CHECK(after.st_nlink == 0 && after.st_mode == (S_IFREG | 0601));
}

static void check_attributes(void) {
  char value[8];
  CHECK(close(creat("tagged", 0644)) == 0);
  /* Not every file system has them. */
  if (setxattr("tagged", "user.a", "one", 3, 0) < 0 && !IS_SIMULATED) return;
  FAILS(setxattr("tagged", "user.a", "two", 3, XATTR_CREATE), EEXIST);
  FAILS(setxattr("tagged", "user.b", "two", 3, XATTR_REPLACE), ENODATA);
  CHECK(rename("tagged", "moved") == 0 && getxattr("moved", "user.a", NULL, 0) == 3);
  FAILS(getxattr("moved", "user.a", value, 2), ERANGE);
  CHECK(getxattr("moved", "user.a", value, sizeof value) == 3 && memcmp(value, "one", 3) == 0);
  char names[256];
  ssize_t length = listxattr("moved", names, sizeof names);
  CHECK(length > 0 && memmem(names, (size_t)length, "user.a", 7) != NULL && removexattr("moved", "user.a") == 0);
  FAILS(getxattr("moved", "user.a", value, sizeof value), ENODATA);
}

static void check_walks(void) {
  CHECK(mkdir("a", 0755) == 0 && mkdir("a/b", 0755) == 0);
  CHECK(symlink("a/b", "short") == 0 && symlink("loop", "loop") == 0);
  CHECK(stat("short/..", &before) == 0 && stat("a", &after) == 0 && before.st_ino == after.st_ino);
  CHECK(stat("/../..", &before) == 0 && stat("/", &after) == 0 && before.st_ino == after.st_ino);
  FAILS(open("loop", O_RDONLY), ELOOP);
  FAILS(open("missing/../a", O_RDONLY), ENOENT);
  CHECK(symlink("created", "dangling") == 0 && close(creat("dangling", 0644)) == 0 && access("created", F_OK) == 0);
  FAILS(open("created/", O_RDONLY), ENOTDIR);
  int folder = open("a/b", O_RDONLY);
  CHECK(rename("a", "z") == 0 && mkdirat(folder, "../c", 0755) == 0 && access("z/c", F_OK) == 0);
  FAILS(access("a/b", F_OK), ENOENT);
  CHECK(rmdir("z/b") == 0 && faccessat(folder, "../c", F_OK, 0) == 0 && fstatat(folder, ".", &after, 0) == 0);
  FAILS(mkdirat(folder, "new", 0755), ENOENT);

  DIR *listing = opendir(".");
  for (struct dirent *entry; (entry = readdir(listing)) != NULL;)
    CHECK(!IS_SIMULATED || (lstat(entry->d_name, &after) == 0 && after.st_ino == entry->d_ino));
  rewinddir(listing);
  CHECK(readdir(listing) != NULL);
  long position = telldir(listing);
  ino_t second = readdir(listing)->d_ino;
  seekdir(listing, position);
  CHECK(readdir(listing)->d_ino == second);
}

/* Old C libraries use these. */
static void check_old_calls(void) {
#ifdef __x86_64__
  CHECK(mkdir("old", 0755) == 0 && mkfifo("old/pipe", 0644) == 0);
  CHECK(syscall(SYS_utime, "old", (time_t[]){1, 2}) == 0 && stat("old", &after) == 0 && after.st_mtime == 2);
  CHECK(syscall(SYS_utimes, "old", (struct timeval[]){{1, 0}, {3, 4}}) == 0 && stat("old", &after) == 0);
  CHECK(after.st_atime == 1 && after.st_mtim.tv_nsec == 4000);
  _Alignas(8) char entries[256];
  long bytes = syscall(SYS_getdents, open("old", O_RDONLY), entries, sizeof entries), pipes = 0;
  for (long at = 0, length; at < bytes; at += length) {
    length = ((struct dirent *)(entries + at))->d_reclen;
    pipes += strcmp(entries + at + 18, "pipe") == 0 && entries[at + length - 1] == DT_FIFO;
  }
  CHECK(pipes == 1);
#endif
}

static void check_modes(void) {
  umask(0277);
  int fd = open("sealed", O_CREAT | O_WRONLY, 0666);
  CHECK(write(fd, "a", 1) == 1 && fstat(fd, &after) == 0 && after.st_mode == (S_IFREG | 0400));
  if (geteuid() == 0) return;
  FAILS(open("sealed", O_WRONLY), EACCES);
  CHECK(mkdir("shut", 0600) == 0);
  FAILS(chdir("shut"), EACCES);
  FAILS(setuid(0), EPERM);
  FAILS(chown("sealed", 0, -1), EPERM);
}

int main(void) {
  check_times();
  check_attributes();
  check_walks();
  check_old_calls();
  check_modes();
  return passed();
}
