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

/* Nearly all other calls of a JVM or of Go are the runtime's own. */
static bool is_input_or_output(long number) {
  static const long numbers[] = {SYS_read,   SYS_readv,     SYS_pread64,   SYS_recvfrom, SYS_recvmsg,   SYS_write,
                                 SYS_writev, SYS_pwrite64,  SYS_sendto,    SYS_sendmsg,  SYS_connect,   SYS_openat,
                                 SYS_fsync,  SYS_fdatasync, SYS_ftruncate, SYS_renameat, SYS_renameat2, SYS_unlinkat,
                                 SYS_linkat, SYS_mkdirat,   SYS_flock};
  for (int at = 0; at < COUNT(numbers); at++)
    if (numbers[at] == number) return true;
  return false;
}

void consider_stall(long number) {
  struct stall *stall = &shared->stall;
  if (!stall->is_counting || (!stall->counts_all && !is_input_or_output(number)) || --stall->calls > 0) return;
  struct task *task = current_task();
  const char *name = stall->is_at_mutex ? "" : name_of_call(number);
  task->stalled_by = stall->fault;
  *stall = (struct stall){0};
  notify((struct message){RECORD_STALLED, (uint32_t)task->id, (uint32_t)strlen(name)}, name, -1);
  while (task->stalled_by != 0) suspend(NEVER);
}
