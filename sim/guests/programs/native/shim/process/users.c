/* Virtual user and group ids. The real ones never change. */
#include "../shim.h"

bool is_in_group(const struct credentials *who, uint32_t group) {
  for (int at = 0; at < who->group_count; at++)
    if (who->groups[at] == group) return true;
  return who->group.file == group;
}

/* As a container engine does, root creates what is missing. */
static void enter_first_folder(void) {
  static char path[MAX_PATH];
  const char *folder = TREE->first_folder;
  if (sys_chdir(folder) == 0) return;
  for (size_t at = 0; folder[at] != '\0'; at++) {
    path[at] = folder[at];
    path[at + 1] = '\0';
    if (folder[at + 1] == '/' || folder[at + 1] == '\0') sys_mkdirat(AT_FDCWD, path, 0755);
  }
  long error = sys_chdir(folder);
  if (error < 0) refuse(REFUSED_FOLDER, -error, folder);
}

void become_first_user(void) {
  struct credentials *own = own_credentials();
  *own = (struct credentials){0};
  grant_root_capabilities(own);
  enter_first_folder();
  *own = TREE->first_user;
  grant_root_capabilities(own);
}

static bool is_allowed(const struct ids *ids, uint32_t id) {
  return id == UNCHANGED || id == ids->real || id == ids->effective || id == ids->saved;
}

static long set_all(struct ids *ids, bool is_privileged, uint32_t real, uint32_t effective, uint32_t saved) {
  if (!is_privileged && !(is_allowed(ids, real) && is_allowed(ids, effective) && is_allowed(ids, saved))) return -EPERM;
  if (real != UNCHANGED) ids->real = real;
  if (effective != UNCHANGED) ids->effective = effective;
  if (saved != UNCHANGED) ids->saved = saved;
  ids->file = ids->effective;
  return 0;
}

static long set_one(struct ids *ids, bool is_privileged, uint32_t id) {
  if (id == UNCHANGED) return -EINVAL;
  if (is_privileged) return set_all(ids, true, id, id, id);
  return id == ids->real || id == ids->saved ? set_all(ids, false, UNCHANGED, id, UNCHANGED) : -EPERM;
}

static long set_two(struct ids *ids, bool is_privileged, uint32_t real, uint32_t effective) {
  if (!is_privileged && real != UNCHANGED && real != ids->real && real != ids->effective) return -EPERM;
  bool saves = real != UNCHANGED || (effective != UNCHANGED && effective != ids->real);
  uint32_t saved = !saves ? UNCHANGED : effective == UNCHANGED ? ids->effective : effective;
  return set_all(ids, is_privileged, real, effective, saved);
}

/* It returns the earlier id, also when it fails. */
static long set_file_id(struct ids *ids, bool is_privileged, uint32_t id) {
  uint32_t before = ids->file;
  if (id != UNCHANGED && (is_privileged || is_allowed(ids, id))) ids->file = id;
  return before;
}

static long get_all(const struct ids *ids, const long *pointers) {
  if (pointers[0] == 0 || pointers[1] == 0 || pointers[2] == 0) return -EFAULT;
  *(uint32_t *)pointers[0] = ids->real;
  *(uint32_t *)pointers[1] = ids->effective;
  *(uint32_t *)pointers[2] = ids->saved;
  return 0;
}

static long get_groups(const struct credentials *own, int room, uint32_t *groups) {
  if (room != 0 && room < own->group_count) return -EINVAL;
  if (room != 0) memcpy(groups, own->groups, (size_t)own->group_count * sizeof *groups);
  return own->group_count;
}

/* Linux keeps them sorted. */
static long set_groups(struct credentials *own, int count, const uint32_t *groups) {
  if (!is_capable(CAP_SETGID)) return -EPERM;
  if (count < 0 || count > MAX_GROUPS) return -EINVAL;
  for (own->group_count = 0; own->group_count < count; own->group_count++) {
    int at = own->group_count;
    for (; at > 0 && own->groups[at - 1] > groups[own->group_count]; at--) own->groups[at] = own->groups[at - 1];
    own->groups[at] = groups[own->group_count];
  }
  return 0;
}

static long carry_out(const struct call *call, struct credentials *own) {
  const long *a = call->arguments;
  uint32_t first = (uint32_t)a[0], second = (uint32_t)a[1], third = (uint32_t)a[2];
  bool sets_user = is_capable(CAP_SETUID), sets_group = is_capable(CAP_SETGID);
  switch (call->number) {
  case SYS_getuid: return own->user.real;
  case SYS_geteuid: return own->user.effective;
  case SYS_getgid: return own->group.real;
  case SYS_getegid: return own->group.effective;
  case SYS_getresuid: return get_all(&own->user, a);
  case SYS_getresgid: return get_all(&own->group, a);
  case SYS_getgroups: return get_groups(own, (int)first, (uint32_t *)a[1]);
  case SYS_setgroups: return set_groups(own, (int)first, (const uint32_t *)a[1]);
  case SYS_setuid: return set_one(&own->user, sets_user, first);
  case SYS_setgid: return set_one(&own->group, sets_group, first);
  case SYS_setreuid: return set_two(&own->user, sets_user, first, second);
  case SYS_setregid: return set_two(&own->group, sets_group, first, second);
  case SYS_setresuid: return set_all(&own->user, sets_user, first, second, third);
  case SYS_setresgid: return set_all(&own->group, sets_group, first, second, third);
  case SYS_setfsuid: return set_file_id(&own->user, sets_user, first);
  case SYS_setfsgid: return set_file_id(&own->group, sets_group, first);
  default: return -ENOSYS;
  }
}

long sys_user_ids(const struct call *call) {
  struct ids before = own_credentials()->user;
  long result = carry_out(call, own_credentials());
  adjust_capabilities(before);
  return result;
}
