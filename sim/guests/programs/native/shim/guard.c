/*
 * Checks permissions against the virtual user. The real machine is protected in another way: every change is made to
 * a path in the private layer.
 */
#include "shim.h"

static long check_access_of(const struct credentials *who, const struct node *node, int wanted) {
  uint32_t mode = node->mode;
  /* Some files in /proc can be written. */
  bool is_read_only = node->is_read_only && !(node->kind == NODE_GENERATED && S_ISREG(mode));
  if (wanted & W_OK && is_read_only && (S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode))) return -EROFS;
  /* Standard output stays usable as /dev/stdout after a change of user. */
  if (node->kind == NODE_ANONYMOUS && (wanted & X_OK) == 0) return 0;
  uint32_t granted = who->user.file == node->user ? mode >> 6 : is_in_group(who, node->group) ? mode >> 3 : mode;
  bool can_run = S_ISDIR(mode) || mode & (S_IXUSR | S_IXGRP | S_IXOTH);
  if (node->is_unchecked) granted |= R_OK | (can_run ? X_OK : 0);
  if (has_capability(who, CAP_DAC_OVERRIDE)) granted |= R_OK | W_OK | (can_run ? X_OK : 0);
  return (uint32_t)wanted & ~granted ? -EACCES : 0;
}

long check_access(const struct node *node, int wanted) { return check_access_of(own_credentials(), node, wanted); }

bool acts_as_owner(const struct node *node) {
  return own_credentials()->user.file == node->user || is_capable(CAP_FOWNER);
}

bool may_set_group_bit(uint32_t group) { return is_in_group(own_credentials(), group) || is_capable(CAP_FSETID); }

long check_creation(const struct place *place) { return check_access(place->at.parent, W_OK | X_OK); }

long check_removal(const struct place *place) {
  const struct node *parent = place->at.parent, *node = place->at.node;
  long error = check_access(parent, W_OK | X_OK);
  if (error < 0) return error;
  if (parent->mode & S_ISVTX && !acts_as_owner(node) && !acts_as_owner(parent)) return -EPERM;
  /* A mounted file can be replaced, so that `sed -i` works on it. */
  return node->is_read_only || (is_folder(node) && mount_at(place->at.hash) != NULL) ? -EBUSY : 0;
}

long sys_faccessat(int folder, const char *path, int wanted, int flags) {
  static struct place place;
  static struct credentials effective;
  if (wanted & ~(R_OK | W_OK | X_OK) || flags & ~(AT_EACCESS | AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)) return -EINVAL;
  struct credentials *own = own_credentials();
  bool swaps = (flags & AT_EACCESS) == 0 && (own->user.file != own->user.real || own->group.file != own->group.real);
  if (swaps) {
    effective = *own;
    own->user.file = own->user.real;
    own->group.file = own->group.real;
    own->effective = own->user.real == 0 ? own->permitted : 0;
  }
  long error = resolve_existing(folder, path, flags, &place);
  if (error == 0) error = check_access(place.at.node, wanted);
  if (swaps) *own = effective;
  return error;
}
