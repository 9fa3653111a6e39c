/* The start and the end of the fault `stall`. `../shim/fault-points.c` stops the thread. */
#include "supervisor.h"

void set_stall(int fault, int calls, bool counts_all) {
  if (calls > 0 || shared->stall.fault == fault)
    shared->stall = (struct stall){.fault = fault, .calls = calls, .counts_all = counts_all};
  EACH_TASK(task) {
    if (task->id == 0 || task->stalled_by != fault) continue;
    task->stalled_by = 0;
    task->is_runnable = true;
  }
}
