/* Decides which thread runs next. */
#include "common.h"
#include "scheduling.h"
#include <linux/futex.h>
#include <signal.h>

struct task *new_task(struct process *process, int id) {
  struct task *task = shared->tasks;
  while (task < shared->tasks + shared->task_count && task->id != 0) task++;
  if (task == shared->tasks + MAX_TASKS) return NULL;
  if (task == shared->tasks + shared->task_count) shared->task_count++;
  *task = (struct task){.id = id, .process = (int)(process - shared->processes), .deadline = NEVER};
  task->is_runnable = true;
  task->started = shared->steady;
  task->processor = UNKNOWN_PROCESSOR;
  return task;
}

struct process *new_process(void) {
  struct process *process = shared->processes;
  while (process < shared->processes + shared->process_count && process->state != PROCESS_FREE) process++;
  if (process == shared->processes + MAX_PROCESSES) return NULL;
  if (process == shared->processes + shared->process_count) shared->process_count++;
  *process = (struct process){.state = PROCESS_ALIVE, .id = ++shared->last_id, .signal_fd = -1};
  process->started = shared->steady;
  uint64_t seed = shared->boot_seed ^ (uint64_t)process->id << 32;
  process->random = next_random(&seed);
  return process;
}

struct task *find_task(int id) {
  EACH_TASK(task)
    if (task->id == id && id != 0) return task;
  return NULL;
}

struct process *find_process(int id) {
  EACH_PROCESS(process)
    if (process->state != PROCESS_FREE && process->id == id) return process;
  return NULL;
}

struct task *pick_task(const struct task *excluded) {
  wake_ready_tasks();
  struct task *chosen = NULL;
  int candidates = 0;
  EACH_TASK(task) {
    if (task->id == 0 || !task->is_runnable || task == excluded || process_of(task)->is_stopped) continue;
    if (++candidates == 1 || random_below(candidates) == 0) chosen = task;
  }
  return chosen;
}

void confine_thread(int real_id, int processor) {
  uint64_t one[MAX_PROCESSORS / 64] = {0};
  if (processor != ANY_PROCESSOR) one[processor / 64] = 1ULL << processor % 64;
  RAW(sched_setaffinity, real_id, sizeof one, processor == ANY_PROCESSOR ? shared->allowed_processors : one);
}

void prepare_turn(struct task *task) {
  ASSERT(task->id != 0 && task->turn == 0);
  if (task->processor != shared->processor) confine_thread(task->real_id, task->processor = shared->processor);
  shared->current = (int)(task - shared->tasks);
}

void give_turn(struct task *task) {
  prepare_turn(task);
  __atomic_store_n(&task->turn, 1, __ATOMIC_RELEASE);
  RAW(futex, &task->turn, FUTEX_WAKE, 1);
}

void fire_timer(struct timer *timer, int64_t periods) {
  struct process *process = &shared->processes[timer->process];
  if (timer->kind == TIMER_DESCRIPTOR) {
    timer->expirations += (uint64_t)periods;
    announce_events(process);
    return;
  }
  struct origin origin = {.code = SI_KERNEL};
  if (timer->kind == TIMER_POSIX)
    origin = (struct origin){SI_TIMER, timer->name, (int)MIN(periods - 1, INT32_MAX), timer->value};
  struct task *task = find_task(timer->task);
  if (timer->signal == 0) return;
  if (task != NULL) signal_task(task, timer->signal, origin);
  else if (timer->task == 0) signal_process(process, timer->signal, origin);
}

void expire_deadlines(void) {
  EACH_TIMER(timer) {
    if (timer->kind == TIMER_FREE || timer->deadline > shared->steady) continue;
    int64_t periods = timer->interval == 0 ? 1 : 1 + (shared->steady - timer->deadline) / timer->interval;
    timer->deadline = timer->interval == 0 ? NEVER : timer->deadline + periods * timer->interval;
    fire_timer(timer, periods);
  }
  EACH_TASK(task)
    if (task->id != 0 && task->deadline <= shared->steady) task->is_runnable = true;
}

/*
 * While nothing else happens, a polling thread wakes with the next other deadline or input, as Linux coalesces timers.
 * Go's monitor thread would otherwise wake 50 times in each millisecond of a sync.
 */
static int64_t latest_wake_up(const struct task *task) {
  if (process_of(task)->is_stopped) return NEVER;
  if (task->is_runnable) return shared->steady;
  return task->is_polling && shared->idle_polls > PROMPT_POLLS ? task->deadline + IDLE_POLL_SLACK : task->deadline;
}

int64_t next_deadline(void) {
  int64_t next = NEVER;
  EACH_TIMER(timer)
    if (timer->kind != TIMER_FREE) next = MIN(next, timer->deadline);
  EACH_TASK(task)
    if (task->id != 0) next = MIN(next, latest_wake_up(task));
  return next;
}

void move_clocks(int64_t steady) {
  if (steady != shared->steady) shared->work = shared->unlocks = 0;
  shared->wall += steady - shared->steady;
  shared->steady = steady;
}

bool skip_to_deadline(void) {
  int64_t deadline = next_deadline();
  if (deadline > shared->horizon) return false;
  move_clocks(MAX(deadline, shared->steady));
  expire_deadlines();
  return true;
}

void plan_delay(void) {
  shared->stall.is_counting = shared->stall.calls > 0;
  if (!shared->may_preempt || shared->calls_until_delay != 0 || random_below(DELAY_ODDS) != 0) return;
  shared->calls_until_delay = 1 + (int)random_below(2 << random_below(DELAY_REACH_BITS));
}
