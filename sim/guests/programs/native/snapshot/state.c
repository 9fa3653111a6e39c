/* Copies `struct shared` and the supervisor's tables. The same calls, in the same order, save and restore them. */
#include "snapshot.h"

static bool restores;
static int next_kept;

void begin_keeping(bool is_restoring) {
  restores = is_restoring;
  next_kept = 0;
}

bool is_resuming(void) { return restores; }

void keep_bytes(void *place, size_t size) {
  if (size == 0) return;
  if (restores) {
    memcpy(place, now->kept[next_kept++], size);
    return;
  }
  char *copy = memcpy(allocate(size), place, size);
  *ADD(kept) = copy;
}

void keep_descriptor(int *fd, int none) {
  int object = restores || *fd == none ? -1 : add_object((int)must(fcntl(*fd, F_DUPFD_CLOEXEC, 3), "dup"));
  KEEP(object);
  if (restores) *fd = object < 0 ? none : (int)check(fcntl(now->objects[object].fd, F_DUPFD_CLOEXEC, 3), "dup");
}

void keep_numbered_descriptor(int number) {
  int fd = number;
  keep_descriptor(&fd, -1);
  if (!restores) {
    *ADD(slots) = (struct slot){SUPERVISOR, number, add_object((int)must(dup(number), "dup")), false};
    return;
  }
  check(dup2(fd, number), "dup2");
  check(close(fd), "close");
}

void keep_tables(void) {
  keep_processes();
  keep_streams();
  keep_connections();
  keep_pidfds();
  keep_disk();
  keep_name_changes();
  keep_shadows();
}

static void clear_shared(off_t start, off_t end) {
  if (start < end)
    check(fallocate(SHARED_FD, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, start, end - start), "fallocate");
}

/* Most of it has never been touched. */
static void keep_sparse(const void *first, const void *limit) {
  off_t end = (const char *)limit - (char *)shared;
  for (off_t at = (const char *)first - (char *)shared; at < end;) {
    struct range data = {end, end};
    off_t found = restores ? -1 : lseek(SHARED_FD, at, SEEK_DATA);
    if (found >= 0 && found < end) data = (struct range){found, MIN(end, lseek(SHARED_FD, found, SEEK_HOLE))};
    KEEP(data);
    if (restores) clear_shared(at, data.start);
    keep_bytes((char *)shared + data.start, (size_t)(data.end - data.start));
    at = data.end;
  }
}

/* The two large pools keep what earlier runs have left in them. */
void keep_shared(void) {
  struct network *network = &shared->network;
  keep_sparse(shared, network->chunks);
  keep_bytes(network->chunks, (size_t)(network->chunk_count + 1) * CHUNK_BYTES);
  keep_sparse(network->chunks + MAX_CHUNKS, shared->disk.undo_pages);
  keep_sparse(shared->disk.undo_pages + MAX_UNDOS, MAILBOX);
  EACH_FILE(file)
    EACH_UNDO(undo, file)
      if (!undo->is_append) keep_bytes(saved_bytes(undo), (size_t)undo->length);
  if (restores)
    EACH_TASK(task) task->processor = UNKNOWN_PROCESSOR;
}

static int compare_moves(const void *first, const void *second) {
  const struct identity *a = first, *b = second;
  if (a->inode != b->inode) return a->inode < b->inode ? -1 : 1;
  return (a->device > b->device) - (a->device < b->device);
}

static const struct move *move_of(uint64_t device, uint64_t inode) {
  const struct identity wanted = {device, inode, 0};
  return bsearch(&wanted, now->moves, (size_t)now->moves_count, sizeof *now->moves, compare_moves);
}

/* The node of a private file that is gone leaves the index, because a restored file may have its real inode now. */
static void move_nodes(void) {
  memset(TREE->node_buckets, 0, sizeof TREE->node_buckets);
  for (struct node *node = TREE->nodes + 1; node <= TREE->nodes + TREE->node_count; node++) {
    if (node->real_inode == 0) continue;
    const struct move *move = move_of(node->real_device, node->real_inode);
    if (move != NULL && (node->real_birth == move->from.birth || node->real_birth == ANY_BIRTH)) {
      index_node(node, move->to.device, move->to.inode);
      node->real_birth = move->to.birth;
    } else if (node->kind == NODE_LOWER || node->kind == NODE_ANONYMOUS) {
      index_node(node, node->real_device, node->real_inode);
    } else {
      node->real_device = 0;
    }
  }
}

static void follow(uint64_t *device, uint64_t *inode) {
  const struct move *move = move_of(*device, *inode);
  if (move == NULL) return;
  *device = move->to.device;
  *inode = move->to.inode;
}

void apply_moves(void) {
  qsort(now->moves, (size_t)now->moves_count, sizeof *now->moves, compare_moves);
  move_nodes();
  EACH_FILE(file) follow(&file->device, &file->inode);
  EACH_PIDFD(pidfd) follow(&pidfd->device, &pidfd->inode);
  uint64_t socket_device = identify(CARRY_FD, "").device;
  EACH_SOCKET(socket) follow(&socket_device, &socket->inode);
}
