/* What root can do, and what it loses with its ids. It starts as root in an empty folder that every user can enter. */
#include "../native/check.h"
#include <grp.h>
#include <linux/capability.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#define IN_CHILD(body) \
  do { \
    pid_t child = fork(); \
    if (child == 0) exit((body(), 0)); \
    CHECK(status_of(child) == 0); \
  } while (0)

static struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
static struct __user_cap_data_struct sets[2];
static struct stat status;

static int has(unsigned set, int capability) { return set >> capability & 1; }

static void drop_for_good(void) {
  CHECK(setgroups(2, (gid_t[]){30, 20}) == 0 && setgid(10) == 0 && setuid(999) == 0);
  gid_t groups[2];
  CHECK(getgroups(2, groups) == 2 && groups[0] == 20 && groups[1] == 30 && getegid() == 10);
  FAILS(setuid(0), EPERM);
  FAILS(setgid(0), EPERM);
  FAILS(chroot("/"), EPERM);
  FAILS(setgroups(0, NULL), EPERM);
  CHECK(syscall(SYS_capget, &header, sets) == 0 && sets[0].permitted == 0);

  FAILS(open("secret", O_RDONLY), EACCES);
  FAILS(open("closed/file", O_RDONLY), EACCES);
  FAILS(mkdir("new", 0777), EACCES);
  FAILS(chmod("secret", 0777), EPERM);
  FAILS(unlink("sticky/theirs"), EPERM);
  FAILS(utimensat(AT_FDCWD, "sticky/theirs", (struct timespec[]){{1, 0}, {1, 0}}, 0), EPERM);
  CHECK(utimensat(AT_FDCWD, "sticky/theirs", NULL, 0) == 0);
  CHECK(open("of-group", O_RDONLY) >= 0);
  FAILS(open("of-group", O_WRONLY), EACCES);

  CHECK(close(creat("sticky/mine", 0600)) == 0 && stat("sticky/mine", &status) == 0);
  CHECK(status.st_uid == 999 && status.st_gid == 10 && chown("sticky/mine", -1, 30) == 0);
  FAILS(chown("sticky/mine", -1, 40), EPERM);
  FAILS(chown("sticky/mine", 0, -1), EPERM);
  CHECK(mkdir("team/sub", 0777) == 0 && stat("team/sub", &status) == 0);
  CHECK(status.st_gid == 20 && status.st_mode == (S_IFDIR | S_ISGID | 0755));
}

static void drop_for_a_while(void) {
  CHECK(seteuid(999) == 0 && getuid() == 0 && access("secret", R_OK) == 0);
  FAILS(faccessat(AT_FDCWD, "secret", R_OK, AT_EACCESS), EACCES);
  CHECK(seteuid(0) == 0 && open("secret", O_RDWR) >= 0);
  CHECK(setfsuid(999) == 0);
  FAILS(open("secret", O_RDONLY), EACCES);
  CHECK(setfsuid(0) == 999 && setreuid(1, 2) == 0 && setreuid(2, 1) == 0);
  uid_t real, effective, saved;
  CHECK(getresuid(&real, &effective, &saved) == 0 && real == 2 && effective == 1 && saved == 1);
}

/* As setpriv does. */
static void keep_capabilities(void) {
  CHECK(prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0) == 0 && setresuid(999, 999, 999) == 0);
  CHECK(syscall(SYS_capget, &header, sets) == 0 && sets[0].effective == 0 && has(sets[0].permitted, CAP_SETGID));
  FAILS(setgid(5), EPERM);
  sets[0].effective = sets[0].permitted;
  CHECK(syscall(SYS_capset, &header, sets) == 0 && setgid(5) == 0);
  CHECK(prctl(PR_CAPBSET_DROP, CAP_CHOWN, 0, 0, 0) == 0 && prctl(PR_CAPBSET_READ, CAP_CHOWN, 0, 0, 0) == 0);
  FAILS(prctl(PR_CAPBSET_READ, 100, 0, 0, 0), EINVAL);
  CHECK(execl("/proc/self/exe", "users", "again", NULL) == 0);
}

static void change_root(void) {
  char folder[8];
  CHECK(chroot("/") == 0 && symlink("/file", "closed/absolute") == 0 && chroot("closed") == 0 && chdir("/") == 0);
  CHECK(chdir("../..") == 0 && strcmp(getcwd(folder, sizeof folder), "/") == 0 && open("absolute", O_RDONLY) >= 0);
  FAILS(open("/../secret", O_RDONLY), ENOENT);
}

static void make(const char *path, mode_t mode, uid_t user, gid_t group) {
  CHECK((S_ISDIR(mode) ? mkdir(path, 0) : close(creat(path, 0))) == 0);
  CHECK(chown(path, user, group) == 0 && chmod(path, mode) == 0);
}

int main(int count, char **arguments) {
  (void)arguments;
  if (count > 1) return getuid() != 999 || syscall(SYS_capget, &header, sets) != 0 || sets[0].permitted != 0;
  umask(022);
  make("secret", 0, 5, 5);
  make("of-group", 0640, 0, 20);
  make("closed", S_IFDIR | 0700, 0, 0);
  make("closed/file", 0666, 0, 0);
  make("sticky", S_IFDIR | 01777, 0, 0);
  make("sticky/theirs", 0666, 5, 5);
  make("team", S_IFDIR | 02770, 0, 20);
  CHECK(open("secret", O_RDWR) >= 0);
  FAILS(access("secret", X_OK), EACCES);
  make("setuid", 06755, 0, 0);
  CHECK(chown("setuid", 7, 8) == 0 && stat("setuid", &status) == 0 && status.st_mode == (S_IFREG | 0755));
  CHECK(symlink("secret", "link") == 0 && lchown("link", 3, 4) == 0);
  CHECK(lstat("link", &status) == 0 && status.st_uid == 3 && stat("link", &status) == 0 && status.st_uid == 5);
  IN_CHILD(drop_for_good);
  IN_CHILD(drop_for_a_while);
  IN_CHILD(change_root);
  IN_CHILD(keep_capabilities);
  return passed();
}
