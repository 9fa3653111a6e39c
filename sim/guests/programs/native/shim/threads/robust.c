/* Robust mutexes: when their owner ends, the next thread that locks them is told so. */
#include "../shim.h"
#include <limits.h>
#include <linux/futex.h>

long sys_set_robust_list(void *head, size_t size) {
  if (size != sizeof(struct robust_list_head)) return -EINVAL;
  current_task()->robust_list = head;
  return 0;
}

long sys_get_robust_list(int id, void **head, size_t *size) {
  const struct task *task = id == 0 ? current_task() : find_task(id);
  if (task == NULL) return -ESRCH;
  *head = task->robust_list;
  *size = sizeof(struct robust_list_head);
  return 0;
}

/* The program may have unmapped a mutex that it held. */
static bool is_mapped(const void *address) {
  unsigned char state;
  return RAW(mincore, (uintptr_t)address & ~(shared->page_bytes - 1), 1, &state) == 0;
}

/* The lowest bit of a link marks a mutex with priority inheritance. */
static struct robust_list *follow(const struct robust_list *link) { return (void *)((uintptr_t)link & ~(uintptr_t)1); }

static void release(const struct robust_list *entry, long offset, int owner) {
  uint32_t *word = (uint32_t *)((uintptr_t)entry + (uintptr_t)offset);
  if ((uintptr_t)word % sizeof *word != 0 || !is_mapped(word)) return;
  if ((int)(*word & FUTEX_TID_MASK) == owner) *word = (*word & FUTEX_WAITERS) | FUTEX_OWNER_DIED;
  wake_futex((uintptr_t)word, false, INT_MAX, FUTEX_BITSET_MATCH_ANY);
}

void release_robust_mutexes(struct task *task) {
  const struct robust_list_head *head = task->robust_list;
  task->robust_list = NULL;
  if (head == NULL || !is_mapped(head)) return;
  const struct robust_list *entry = follow(head->list.next);
  for (int count = 0; entry != &head->list && count < ROBUST_LIST_LIMIT && is_mapped(entry); count++) {
    release(entry, head->futex_offset, task->id);
    entry = follow(entry->next);
  }
  if (head->list_op_pending != NULL) release(follow(head->list_op_pending), head->futex_offset, task->id);
}

void release_all_robust_mutexes(void) {
  EACH_TASK(task)
    if (belongs_to(task, current_process())) release_robust_mutexes(task);
}
