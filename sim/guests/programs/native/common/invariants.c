/* What holds for the shared state whenever no thread has the turn. */
#include "common.h"

static void check_tasks(void) {
  EACH_TASK(task) {
    if (task->id == 0) continue;
    ASSERT(task->id > 0 && task->id <= shared->last_id);
    ASSERT(task->process >= 0 && task->process < shared->process_count);
    ASSERT(process_of(task)->state == PROCESS_ALIVE);
    ASSERT(task->turn == 0 && task->carrier == 0);
    ASSERT(task->wait != WAIT_FUTEX || task->futex != 0);
  }
}

static void check_processes(void) {
  EACH_PROCESS(process) {
    if (process->state == PROCESS_FREE) continue;
    ASSERT(process->id >= first_process_id() && process->id <= shared->last_id);
    ASSERT(process->real_id > 0);
    /* Without a parent, nothing would ever collect it. */
    ASSERT(process->state != PROCESS_ZOMBIE || find_process(process->parent) != NULL);
  }
}

static void check_timers(void) {
  EACH_TIMER(timer) {
    if (timer->kind == TIMER_FREE) continue;
    ASSERT(timer->process >= 0 && timer->process < shared->process_count);
    ASSERT(shared->processes[timer->process].state == PROCESS_ALIVE);
    ASSERT(timer->interval >= 0);
  }
}

void check_invariants(void) {
  ASSERT(shared->task_count >= 0 && shared->task_count <= MAX_TASKS);
  ASSERT(shared->process_count >= 0 && shared->process_count <= MAX_PROCESSES);
  ASSERT(shared->timer_count >= 0 && shared->timer_count <= MAX_TIMERS);
  check_tasks();
  check_processes();
  check_timers();
}
