/* Waiting for children, and process groups and sessions. */
#include "../shim.h"
#include <sys/resource.h>
#include <sys/wait.h>

/* Newer than some C libraries' headers. */
#define ID_IS_PIDFD 3
#define ANY_THREAD_OPTIONS (__WALL | __WCLONE | __WNOTHREAD)

struct process *named_process(int id) {
  return id == 0 ? current_process() : find_process(id);
}

static bool has_news(const struct process *child, int options) {
  if (child->state == PROCESS_ZOMBIE) return options & WEXITED;
  return child->status != 0 && options & (child->is_stopped ? WSTOPPED : WCONTINUED);
}

/* `id` is as for `waitpid`. `found` stays NULL if no child has changed, and the caller does not wait. */
static long await_child(int id, int options, struct process **found) {
  const struct process *self = current_process();
  /* That option alone asks for children with another signal than SIGCHLD, and there are none. */
  if ((options & (__WCLONE | __WALL)) == __WCLONE) return -ECHILD;
  for (;;) {
    bool has_child = false;
    EACH_PROCESS(child) {
      bool is_named = id > 0 ? child->id == id : id == -1 || child->group == (id ? -id : self->group);
      if (child->state == PROCESS_FREE || child->parent != self->id || !is_named) continue;
      if (has_news(child, options) && (*found == NULL || child->id < (*found)->id)) *found = child;
      has_child |= child->state == PROCESS_ALIVE;
    }
    if (*found != NULL) return 0;
    if (!has_child) return -ECHILD;
    if (options & WNOHANG) return sys_sched_yield();
    current_task()->wait = WAIT_CHILD;
    long error = park(NEVER);
    current_task()->wait = WAIT_OTHER;
    if (error < 0) return error;
  }
}

static void collect(struct process *child, int options, struct rusage *usage) {
  if (usage != NULL) write_usage(usage, child->cpu_time + child->children_cpu_time);
  if (options & WNOWAIT) return;
  child->status = 0;
  if (child->state != PROCESS_ZOMBIE) return;
  current_process()->children_cpu_time += child->cpu_time + child->children_cpu_time;
  child->state = PROCESS_FREE;
}

long sys_wait4(int id, int *status, int options, void *usage) {
  if (options & ~(WNOHANG | WUNTRACED | WCONTINUED | ANY_THREAD_OPTIONS)) return -EINVAL;
  if (id == INT32_MIN) return -ESRCH;
  struct process *child = NULL;
  long error = await_child(id, options | WEXITED, &child);
  if (child == NULL) return error;
  if (status != NULL) *status = child->status;
  collect(child, options, usage);
  return child->id;
}

long sys_waitid(int type, int id, siginfo_t *info, int options, void *usage) {
  int changes = WEXITED | WSTOPPED | WCONTINUED;
  if (options & ~(changes | WNOHANG | WNOWAIT | ANY_THREAD_OPTIONS) || (options & changes) == 0) return -EINVAL;
  if (type < P_ALL || type > ID_IS_PIDFD || (type != P_ALL && id < 0) || (type == P_PID && id == 0)) return -EINVAL;
  bool must_not_wait = type == ID_IS_PIDFD && (options & WNOHANG) == 0 && RAW(fcntl, id, F_GETFL) & O_NONBLOCK;
  if (type == ID_IS_PIDFD && (id = process_id_of(id)) < 0) return id;
  if (type == P_PGID && id == 1) return -ECHILD;
  struct process *child = NULL;
  long error = await_child(type == P_ALL ? -1 : type == P_PGID ? -id : id, options | (must_not_wait * WNOHANG), &child);
  if (error == 0 && info != NULL) memset(info, 0, sizeof *info);
  if (child == NULL) return error == 0 && must_not_wait ? -EAGAIN : error;
  if (info != NULL) *info = info_of(SIGCHLD, origin_of_status(child, child->status));
  collect(child, options, usage);
  return 0;
}

static bool has_group(int group, int session) {
  EACH_PROCESS(member)
    if (member->state != PROCESS_FREE && member->group == group && member->session == session) return true;
  return false;
}

/* Really all processes stay in one group, which the supervisor kills at once. */
long sys_setpgid(int id, int group) {
  struct process *self = current_process(), *process = named_process(id);
  if (group < 0 || (group == 0 && id < 0)) return -EINVAL;
  if (process == NULL || (process != self && process->parent != self->id)) return -ESRCH;
  if (process->session != self->session) return -EPERM;
  if (process != self && process->executions > 0) return -EACCES;
  if (group == 0) group = process->id;
  if (process->session == process->id || (group != process->id && !has_group(group, self->session))) return -EPERM;
  process->group = group;
  return 0;
}

long sys_setsid(void) {
  struct process *self = current_process();
  if (has_group(self->id, self->session)) return -EPERM;
  self->session = self->group = self->id;
  return self->id;
}

long sys_getpgid(int id) {
  const struct process *process = named_process(id);
  return process == NULL ? -ESRCH : process->group;
}

long sys_getsid(int id) {
  const struct process *process = named_process(id);
  return process == NULL ? -ESRCH : process->session;
}
