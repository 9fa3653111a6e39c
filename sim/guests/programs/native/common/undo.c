/* Frees the undo records of writes that have reached the simulated disk. */
#include "common.h"

void forget_undos(struct file *file, uint64_t order, int64_t time) {
  int *link = &file->newest;
  while (*link != 0 && shared->undos[*link].order > order && shared->undos[*link].time > time)
    link = &shared->undos[*link].older;
  while (*link != 0) {
    int index = *link;
    *link = shared->undos[index].older;
    shared->undos[index].older = shared->free_undo;
    shared->free_undo = index;
  }
}
