/* The limits that are enforced. Real ones would also count the shim's own descriptors and files. */
#include "resources.h"
#include <sys/resource.h>

long pair_within_limit(const struct call *call, int ends[2]) {
  long error = pass_through(call);
  if (error < 0 || MAX(ends[0], ends[1]) < descriptor_limit()) return error;
  RAW(close, ends[0]);
  RAW(close, ends[1]);
  return -EMFILE;
}

bool has_too_many_tasks(void) {
  uint32_t user = own_credentials()->user.real;
  uint64_t count = 0;
  EACH_TASK(task) count += task->id != 0 && process_of(task)->credentials.user.real == user;
  return user != 0 && count >= current_process()->attributes.limits[RLIMIT_NPROC].soft;
}

int64_t file_size_limit(void) {
  return (int64_t)MIN(current_process()->attributes.limits[RLIMIT_FSIZE].soft, (uint64_t)INT64_MAX);
}

long exceed_file_size(void) {
  signal_task(current_task(), SIGXFSZ, own_origin(SI_USER));
  return -EFBIG;
}
