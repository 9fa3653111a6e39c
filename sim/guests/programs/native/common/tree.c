/* The index of nodes by their real inodes. */
#include "common.h"

struct node *known_node(uint64_t real_device, uint64_t real_inode) {
  for (int index = TREE->node_buckets[bucket_of(real_inode)]; index != 0; index = TREE->nodes[index].next) {
    struct node *node = &TREE->nodes[index];
    if (node->real_inode == real_inode && node->real_device == real_device) return node;
  }
  return NULL;
}

void index_node(struct node *node, uint64_t real_device, uint64_t real_inode) {
  int *bucket = &TREE->node_buckets[bucket_of(real_inode)];
  node->real_device = real_device;
  node->real_inode = real_inode;
  node->next = *bucket;
  *bucket = (int)(node - TREE->nodes);
}

void move_inode(const struct stat *from, const struct stat *to) {
  struct node *node = known_node(from->st_dev, from->st_ino);
  if (node == NULL) return;
  int *link = &TREE->node_buckets[bucket_of(from->st_ino)];
  while (&TREE->nodes[*link] != node) link = &TREE->nodes[*link].next;
  *link = node->next;
  index_node(node, to->st_dev, to->st_ino);
  node->real_birth = ANY_BIRTH;
}
