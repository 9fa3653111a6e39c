/* resources.c: the limits that are enforced. `within_limit` does it for one new descriptor. */
#pragma once
#include "../shim.h"

/* Passes on a call that stores two new descriptors in `ends`. */
long pair_within_limit(const struct call *call, int ends[2]);
/* Whether the user has as many threads as RLIMIT_NPROC allows. */
bool has_too_many_tasks(void);
/* The largest size that the process may give a file. */
int64_t file_size_limit(void);
/* Sends SIGXFSZ, and returns -EFBIG. */
long exceed_file_size(void);
