/* Sets up the mounts, the owners and the first user of `../common/tree.h`. Numbers arrive as decimal text. */
#include "supervisor.h"

/* Those of new files come after it. */
#define FIRST_INODE 1000

static char *take_text(char **texts) {
  char *text = *texts;
  *texts += strlen(text) + 1;
  return text;
}

static uint32_t take_number(char **texts) { return (uint32_t)strtoul(take_text(texts), NULL, 10); }

static void take_path(char **texts, char *path, size_t size) {
  const char *text = take_text(texts);
  errno = ENAMETOOLONG;
  if (strlen(text) >= size) fail(text);
  strcpy(path, text);
}

static uint64_t hash_of(const char *path) { return extend_hash(ROOT_HASH, path, strlen(path)); }

void forget_tree(void) {
  memset(TREE->node_buckets, 0, sizeof TREE->node_buckets);
  memset(TREE->name_buckets, 0, sizeof TREE->name_buckets);
  TREE->node_count = TREE->name_count = TREE->attribute_count = TREE->free_attribute = 0;
  TREE->last_inode = FIRST_INODE;
}

/* In a run, the simulator has just removed the private files outside the volumes. */
static void forget_lower_layer(void) {
  for (struct name *name = TREE->names + 1; name <= TREE->names + TREE->name_count; name++) {
    name->is_hidden &= name->is_in_volume;
    name->lower_folder = 0;
  }
  for (struct node *node = TREE->nodes + 1; node <= TREE->nodes + TREE->node_count; node++) node->is_copied = false;
  shared->has_moved_folder = true;
}

void set_mounts(char *texts, const char *end) {
  forget_lower_layer();
  for (TREE->mount_count = 0; texts < end; TREE->mount_count++) {
    errno = ENOSPC;
    if (TREE->mount_count == MAX_MOUNTS) fail("adding a mount");
    struct mount *mount = &TREE->mounts[TREE->mount_count];
    take_path(&texts, mount->path, sizeof mount->path);
    take_path(&texts, mount->source, sizeof mount->source);
    mount->flags = take_number(&texts);
    mount->user = take_number(&texts);
    mount->group = take_number(&texts);
    mount->device = take_number(&texts);
    mount->length = strlen(mount->path);
    TREE->mount_hashes[TREE->mount_count] = hash_of(mount->path);
  }
}

/* Of two for one path, the later one counts. */
void set_owners(char *texts, const char *end) {
  memset(TREE->owner_buckets, 0, sizeof TREE->owner_buckets);
  for (TREE->owner_count = 0; texts < end;) {
    errno = ENOSPC;
    if (TREE->owner_count == MAX_OWNERS - 1) fail("recording the owners of over a million files");
    struct owner *owner = &TREE->owners[++TREE->owner_count];
    owner->hash = hash_of(take_text(&texts));
    owner->user = take_number(&texts);
    owner->group = take_number(&texts);
    owner->mode = take_number(&texts) & ALLPERMS;
    owner->next = TREE->owner_buckets[bucket_of(owner->hash)];
    TREE->owner_buckets[bucket_of(owner->hash)] = TREE->owner_count;
  }
}

void report_owners(char *texts, const char *end) {
  while (texts < end) {
    struct stat status;
    check(lstat(take_text(&texts), &status), "lstat");
    const struct node *node = known_node(status.st_dev, status.st_ino);
    if (node == NULL) add_record((struct message){.kind = RECORD_RESULT}, NULL);
    else add_record((struct message){RECORD_RESULT, true, 0, {node->user, node->group, node->mode & ALLPERMS}}, NULL);
  }
}

static bool is_listed(uint64_t hash, char *paths, const char *end) {
  while (paths < end)
    if (hash_of(take_text(&paths)) == hash) return true;
  return false;
}

bool hides_lower_files(char *exceptions, const char *end) {
  for (const struct name *name = TREE->names + 1; name <= TREE->names + TREE->name_count; name++)
    if (name->is_hidden && !is_listed(name->hash, exceptions, end)) return true;
  return false;
}

void set_first_user(char *texts, const char *end) {
  take_path(&texts, TREE->first_folder, sizeof TREE->first_folder);
  uint32_t user = take_number(&texts), group = take_number(&texts);
  struct credentials *first = &TREE->first_user;
  *first = (struct credentials){.user = {user, user, user, user}, .group = {group, group, group, group}};
  while (texts < end && first->group_count < MAX_GROUPS) first->groups[first->group_count++] = take_number(&texts);
  /* Since the last boot, a crash or the simulator may have changed the private layer. */
  TREE->generation++;
}
