/* The places at which a fault can stop one thread: syncs and renames, and the call that a `stall` counts down to. */
#include "shim.h"

/* The thread stands still until the simulator has decided whether a fault ends it there. */
void report_file_step(enum file_step step, const char *path) {
  if (!shared->reports_file_steps) return;
  struct task *task = current_task();
  notify((struct message){RECORD_STEP, (uint32_t)task->id, (uint32_t)strlen(path), {step}}, path, -1);
  task->wait = WAIT_SYNC;
  while (task->wait == WAIT_SYNC) suspend(NEVER);
}

void report_sync_step(enum file_step step, int fd) {
  if (!shared->reports_file_steps) return;
  char *path = path_of(fd);
  to_program_path(path);
  report_file_step(step, path);
}

void consider_stall(long number) {
  if (!shared->stall.is_counting || --shared->stall.calls > 0) return;
  struct task *task = current_task();
  task->stalled_by = shared->stall.fault;
  shared->stall = (struct stall){0};
  const char *name = name_of_call(number);
  notify((struct message){.kind = RECORD_STALLED, .id = (uint32_t)task->id, .length = (uint32_t)strlen(name)}, name,
         -1);
  while (task->stalled_by != 0) suspend(NEVER);
}
