/* Virtual capabilities, by the rules of capabilities(7). No file has any. */
#include "../shim.h"
#include <linux/securebits.h>
#include <sys/prctl.h>

/* What Docker gives a container's root. */
#define CONTAINER_CAPABILITIES 0xa80425fbULL
/* As in Linux 5.15. */
#define LAST_CAPABILITY 40
#define ALL_CAPABILITIES ((2ULL << LAST_CAPABILITY) - 1)
#define FILE_CAPABILITIES \
  (1ULL << CAP_CHOWN | 1ULL << CAP_DAC_OVERRIDE | 1ULL << CAP_FOWNER | 1ULL << CAP_FSETID | 1ULL << CAP_MKNOD)
#define SECURE_LOCKS 0xaaU

void grant_root_capabilities(struct credentials *who) {
  who->bounding = CONTAINER_CAPABILITIES;
  who->permitted = who->effective = who->user.effective == 0 ? who->bounding : 0;
}

static bool has_root(struct ids user) { return user.real == 0 || user.effective == 0 || user.saved == 0; }

/* "Effect of user ID changes on capabilities". */
void adjust_capabilities(struct ids before) {
  struct credentials *own = own_credentials();
  if (own->secure_bits & SECBIT_NO_SETUID_FIXUP) return;
  if (has_root(before) && !has_root(own->user)) {
    if ((own->secure_bits & SECBIT_KEEP_CAPS) == 0) own->permitted = own->effective = 0;
    own->ambient = 0;
  }
  if (before.effective == 0 && own->user.effective != 0) own->effective = 0;
  if (before.effective != 0 && own->user.effective == 0) own->effective = own->permitted;
  if (before.file == 0 && own->user.file != 0) own->effective &= ~FILE_CAPABILITIES;
  if (before.file != 0 && own->user.file == 0) own->effective |= own->permitted & FILE_CAPABILITIES;
}

/* "Transformation of capabilities during execve()". The machine's own programs, such as sudo, give no privileges. */
void apply_executable(const struct node *file) {
  struct credentials *own = own_credentials();
  uint32_t mode = own->has_no_new_privileges || file->is_unchecked ? 0 : file->mode;
  if (mode & S_ISUID) own->user.effective = file->user;
  if (mode & S_ISGID && mode & S_IXGRP) own->group.effective = file->group;
  own->user.saved = own->user.file = own->user.effective;
  own->group.saved = own->group.file = own->group.effective;
  if (own->user.effective != own->user.real || own->group.effective != own->group.real) own->ambient = 0;
  bool is_root = has_root(own->user) && (own->secure_bits & SECBIT_NOROOT) == 0;
  uint64_t gained = is_root ? own->bounding | own->inheritable : 0;
  own->permitted = (own->has_no_new_privileges ? gained & own->permitted : gained) | own->ambient;
  own->effective = is_root && own->user.effective == 0 ? own->permitted : own->ambient;
  own->secure_bits &= ~(uint32_t)SECBIT_KEEP_CAPS;
}

/* How many words of 32 bits each set has. A caller finds out our version by giving a wrong one. */
static long words_for(struct __user_cap_header_struct *header) {
  if (header == NULL) return -EFAULT;
  if (header->version == _LINUX_CAPABILITY_VERSION_1) return 1;
  if (header->version == _LINUX_CAPABILITY_VERSION_2 || header->version == _LINUX_CAPABILITY_VERSION_3) return 2;
  header->version = _LINUX_CAPABILITY_VERSION_3;
  return -EINVAL;
}

long sys_capget(struct __user_cap_header_struct *header, struct __user_cap_data_struct *sets) {
  long words = words_for(header);
  if (words < 0 || sets == NULL) return words == -EFAULT || sets != NULL ? words : 0;
  const struct task *task = header->pid == 0 ? current_task() : find_task(header->pid);
  if (task == NULL) return header->pid < 0 ? -EINVAL : -ESRCH;
  const struct credentials *who = &process_of(task)->credentials;
  for (int at = 0; at < words; at++) {
    sets[at].effective = (uint32_t)(who->effective >> 32 * at);
    sets[at].permitted = (uint32_t)(who->permitted >> 32 * at);
    sets[at].inheritable = (uint32_t)(who->inheritable >> 32 * at);
  }
  return 0;
}

long sys_capset(struct __user_cap_header_struct *header, const struct __user_cap_data_struct *sets) {
  long words = words_for(header);
  if (words < 0) return words;
  if (header->pid != 0 && header->pid != current_task()->id) return -EPERM;
  if (sets == NULL) return -EFAULT;
  uint64_t effective = 0, permitted = 0, inheritable = 0;
  for (int at = 0; at < words; at++) {
    effective |= (uint64_t)sets[at].effective << 32 * at & ALL_CAPABILITIES;
    permitted |= (uint64_t)sets[at].permitted << 32 * at & ALL_CAPABILITIES;
    inheritable |= (uint64_t)sets[at].inheritable << 32 * at & ALL_CAPABILITIES;
  }
  struct credentials *own = own_credentials();
  uint64_t may_inherit = own->inheritable | (own->bounding & (is_capable(CAP_SETPCAP) ? ~0ULL : own->permitted));
  if (inheritable & ~may_inherit || permitted & ~own->permitted || effective & ~permitted) return -EPERM;
  own->effective = effective;
  own->permitted = permitted;
  own->inheritable = inheritable;
  own->ambient &= permitted & inheritable;
  return 0;
}

static long change_ambient(struct credentials *own, long operation, unsigned long number) {
  if (number > LAST_CAPABILITY) return -EINVAL;
  uint64_t bit = 1ULL << number;
  switch (operation) {
  case PR_CAP_AMBIENT_IS_SET: return (own->ambient & bit) != 0;
  case PR_CAP_AMBIENT_CLEAR_ALL: own->ambient = 0; return 0;
  case PR_CAP_AMBIENT_LOWER: own->ambient &= ~bit; return 0;
  case PR_CAP_AMBIENT_RAISE:
    if ((own->permitted & own->inheritable & bit) == 0 || own->secure_bits & SECBIT_NO_CAP_AMBIENT_RAISE) return -EPERM;
    own->ambient |= bit;
    return 0;
  default: return -EINVAL;
  }
}

/* Each bit is followed by the one that locks it. */
static long set_secure_bits(struct credentials *own, unsigned long bits) {
  uint32_t locks = own->secure_bits & SECURE_LOCKS;
  if (bits > 0xff || (bits ^ own->secure_bits) & (locks | locks >> 1)) return -EPERM;
  own->secure_bits = (uint32_t)bits;
  return 0;
}

long privilege_prctl(const struct call *call) {
  struct credentials *own = own_credentials();
  unsigned long value = (unsigned long)call->arguments[1];
  switch ((int)call->arguments[0]) {
  case PR_CAPBSET_READ: return value > LAST_CAPABILITY ? -EINVAL : (long)(own->bounding >> value & 1);
  case PR_CAPBSET_DROP:
    if (!is_capable(CAP_SETPCAP)) return -EPERM;
    if (value > LAST_CAPABILITY) return -EINVAL;
    own->bounding &= ~(1ULL << value);
    return 0;
  case PR_CAP_AMBIENT: return change_ambient(own, (long)value, (unsigned long)call->arguments[2]);
  case PR_GET_KEEPCAPS: return (own->secure_bits & SECBIT_KEEP_CAPS) != 0;
  case PR_SET_KEEPCAPS:
    if (value > 1) return -EINVAL;
    return set_secure_bits(own, (own->secure_bits & ~(uint32_t)SECBIT_KEEP_CAPS) | (value ? SECBIT_KEEP_CAPS : 0));
  case PR_GET_SECUREBITS: return own->secure_bits;
  case PR_SET_SECUREBITS: return is_capable(CAP_SETPCAP) ? set_secure_bits(own, value) : -EPERM;
  case PR_GET_NO_NEW_PRIVS: return own->has_no_new_privileges;
  case PR_SET_NO_NEW_PRIVS:
    if (value != 1) return -EINVAL;
    own->has_no_new_privileges = true;
    return 0;
  default: return -EINVAL;
  }
}
