/*
 * Namespaces, where the machine allows them. They are a second line of defence behind the shim: a read-only file system
 * and no network. A program cannot tell whether it has them.
 */
#include "supervisor.h"
#include <dirent.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/wait.h>

/* From Linux 5.12, and not in every C library's headers. */
#define MOUNT_SETATTR 442
#define RECURSIVE 0x8000
#define READ_ONLY 1

static bool has_namespaces;

static bool write_text(const char *path, const char *format, int id) {
  int fd = open(path, O_WRONLY | O_CLOEXEC);
  if (fd < 0) return false;
  bool is_written = dprintf(fd, format, id, id) > 0;
  return close(fd) == 0 && is_written;
}

static bool set_attributes(const char *path, int flags, uint64_t set, uint64_t cleared) {
  uint64_t attributes[4] = {set, cleared};
  return syscall(MOUNT_SETATTR, AT_FDCWD, path, flags, attributes, sizeof attributes) == 0;
}

static bool try_namespaces(void) {
  int user = (int)geteuid(), group = (int)getegid();
  const char *folder = shared->private_folder;
  if (unshare(CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC | (user == 0 ? 0 : CLONE_NEWUSER)) < 0) return false;
  if (user != 0 &&
      !(write_text("/proc/self/setgroups", "deny", 0) && write_text("/proc/self/uid_map", "%d %d 1", user) &&
        write_text("/proc/self/gid_map", "%d %d 1", group)))
    return false;
  return mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0 && mount(folder, folder, NULL, MS_BIND, NULL) == 0 &&
         set_attributes("/", RECURSIVE, READ_ONLY, 0) && set_attributes(folder, 0, 0, READ_ONLY) && chdir(folder) == 0;
}

/* A child tries first, because a failure halfway cannot be undone. Ubuntu 24.04 allows `unshare` and refuses the rest.
 */
int enter_namespaces(void) {
  pid_t child = (pid_t)check(fork(), "fork");
  if (child == 0) _exit(try_namespaces() ? 0 : errno);
  int status;
  check(waitpid(child, &status, 0), "waitpid");
  if (status != 0) return WIFEXITED(status) ? WEXITSTATUS(status) : EPERM;
  if (!try_namespaces()) fail("entering namespaces");
  has_namespaces = true;
  return 0;
}

void unmount_all(void) {
  if (has_namespaces) check(umount2(shared->private_folder, MNT_DETACH), "unmounting the private folder");
}

/* Root can still use a project that belongs to another user. The filter keeps a new program from regaining the rest. */
void drop_privileges(void) {
  struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
  struct __user_cap_data_struct sets[2] = {0};
  if (RAW(capget, &header, sets) < 0) _exit(70);
  uint32_t kept = shared->real_user == 0 ? sets[0].permitted & (1 << CAP_DAC_OVERRIDE | 1 << CAP_FOWNER) : 0;
  sets[0] = (struct __user_cap_data_struct){.effective = kept, .permitted = kept};
  sets[1] = (struct __user_cap_data_struct){0};
  if (RAW(capset, &header, sets) < 0 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0) _exit(70);
}

/* The simulator passes on what its own caller left open, such as a shell's `200>lock`. */
void close_inherited_descriptors(void) {
  if (RAW(close_range, BUILD_FD + 1, ~0U, 0) == 0) return;
  DIR *open = opendir("/proc/self/fd");
  if (open == NULL) fail("/proc/self/fd");
  for (struct dirent *entry; (entry = readdir(open)) != NULL;) {
    int fd = atoi(entry->d_name);
    if (fd > BUILD_FD && fd != dirfd(open)) close(fd);
  }
  closedir(open);
}
