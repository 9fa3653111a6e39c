/* Extended attributes, which live in the nodes. A lower file starts with none. */
#include "../shim.h"
#include <sys/xattr.h>

/* The calls are numbered in this order on every processor, each by path, by link and by descriptor. */
enum verb { SET, GET, LIST, REMOVE };
enum subject { BY_PATH, BY_LINK, BY_DESCRIPTOR, SUBJECTS };

#define MAX_VALUE_BYTES 65536

static struct place place;

static void release(int *link) {
  int index = *link;
  *link = TREE->xattrs[index].next;
  TREE->xattrs[index].next = TREE->free_attribute;
  TREE->free_attribute = index;
}

void free_attributes(struct node *node) {
  while (node->first_attribute != 0) release(&node->first_attribute);
}

/* What points to the attribute, or the end of the list. */
static int *link_of(const char *name) {
  int *link = &place.at.node->first_attribute;
  while (*link != 0 && strcmp(TREE->xattrs[*link].name, name) != 0) link = &TREE->xattrs[*link].next;
  return link;
}

/* Only the `user` namespace is available without CAP_SYS_ADMIN, which no process has. */
static long check_name(const char *name, int wanted) {
  if (name == NULL) return -EFAULT;
  if (name[0] == '\0' || strlen(name) >= sizeof TREE->xattrs->name) return -ERANGE;
  const struct node *node = place.at.node;
  long refusal = wanted == W_OK ? -EPERM : -ENODATA;
  if (starts_with(name, "trusted.") || starts_with(name, "security.")) return refusal;
  if (!starts_with(name, "user.")) return -EOPNOTSUPP;
  if (!S_ISREG(node->mode) && !is_folder(node)) return refusal;
  if (wanted == W_OK && is_folder(node) && node->mode & S_ISVTX && !acts_as_owner(node)) return -EPERM;
  return strcmp(name, "user.") == 0 ? -EINVAL : check_access(node, wanted);
}

static long set(const char *name, const void *value, size_t size, int flags) {
  if (flags & ~(XATTR_CREATE | XATTR_REPLACE)) return -EINVAL;
  if (size > sizeof TREE->xattrs->value) return size > MAX_VALUE_BYTES ? -E2BIG : -ENOSPC;
  long error = copy_up(&place, true);
  if (error < 0) return error;
  int *link = link_of(name);
  if (*link != 0 && flags & XATTR_CREATE) return -EEXIST;
  if (*link == 0 && flags & XATTR_REPLACE) return -ENODATA;
  if (*link == 0) {
    if (TREE->free_attribute == 0 && TREE->attribute_count == MAX_ATTRIBUTES - 1)
      refuse(REFUSED_LIMIT, MAX_ATTRIBUTES, "extended attributes");
    *link = TREE->free_attribute != 0 ? TREE->free_attribute : ++TREE->attribute_count;
    if (*link == TREE->free_attribute) TREE->free_attribute = TREE->xattrs[*link].next;
    TREE->xattrs[*link].next = 0;
    memcpy(TREE->xattrs[*link].name, name, strlen(name) + 1);
  }
  TREE->xattrs[*link].size = (int)size;
  memcpy(TREE->xattrs[*link].value, value, size);
  mark_changed(place.at.node);
  return 0;
}

static long get(const char *name, void *value, size_t size) {
  int index = *link_of(name);
  if (index == 0) return -ENODATA;
  const struct xattr *attribute = &TREE->xattrs[index];
  if (size != 0 && size < (size_t)attribute->size) return -ERANGE;
  if (size != 0) memcpy(value, attribute->value, (size_t)attribute->size);
  return attribute->size;
}

static long list(char *names, size_t size) {
  size_t total = 0;
  for (int index = place.at.node->first_attribute; index != 0; index = TREE->xattrs[index].next) {
    size_t bytes = strlen(TREE->xattrs[index].name) + 1;
    if (size != 0 && total + bytes > size) return -ERANGE;
    if (size != 0) memcpy(names + total, TREE->xattrs[index].name, bytes);
    total += bytes;
  }
  return (long)total;
}

static long remove_attribute(const char *name) {
  int *link = link_of(name);
  if (*link == 0) return -ENODATA;
  release(link);
  mark_changed(place.at.node);
  return 0;
}

long sys_xattr(const struct call *call) {
  const long *a = call->arguments;
  enum verb action = (enum verb)((call->number - SYS_setxattr) / SUBJECTS);
  enum subject subject = (enum subject)((call->number - SYS_setxattr) % SUBJECTS);
  long error = subject == BY_DESCRIPTOR
                   ? (int)a[0] < 0 ? -EBADF : resolve_descriptor((int)a[0], &place)
                   : resolve_existing(AT_FDCWD, (char *)a[0], subject == BY_LINK ? AT_SYMLINK_NOFOLLOW : 0, &place);
  if (error < 0) return error;
  if (action == LIST) return list((char *)a[1], (size_t)a[2]);
  if (place.at.node->kind == NODE_GENERATED) return -EOPNOTSUPP;
  const char *name = (const char *)a[1];
  if ((error = check_name(name, action == GET ? R_OK : W_OK)) < 0) return error;
  if (action == GET) return get(name, (void *)a[2], (size_t)a[3]);
  return action == SET ? set(name, (const void *)a[2], (size_t)a[3], (int)a[4]) : remove_attribute(name);
}
