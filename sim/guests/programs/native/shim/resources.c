/* RLIMIT_NOFILE and RLIMIT_FSIZE. The real limits would also hold for the shim's own descriptors and files. */
#include "resources.h"
#include <sys/resource.h>

long pair_within_limit(const struct call *call, int ends[2]) {
  long error = pass_through(call);
  if (error < 0 || MAX(ends[0], ends[1]) < descriptor_limit()) return error;
  RAW(close, ends[0]);
  RAW(close, ends[1]);
  return -EMFILE;
}

int64_t file_size_limit(void) {
  return (int64_t)MIN(current_process()->attributes.limits[RLIMIT_FSIZE].soft, (uint64_t)INT64_MAX);
}

long exceed_file_size(void) {
  signal_task(current_task(), SIGXFSZ, own_origin(SI_USER));
  return -EFBIG;
}
