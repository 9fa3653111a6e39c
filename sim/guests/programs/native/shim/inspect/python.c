/*
 * Loads a debugger into a running Python, for `splitbrain debug`. The simulator writes a script to the private folder,
 * and sends the last real-time signal. Its handler runs the script, so an interrupted call is repeated as usual.
 */
#include "python.h"

/* `sim/services/debug/python.node.ts` writes it. */
#define SCRIPT_FILE "/python-script"

static struct {
  int (*take_lock)(void);
  int (*run)(const char *text, void *flags);
  void (*release_lock)(int state);
  char text[PAGE];
} script;

static void run_script(int signal) {
  (void)signal;
  int state = script.take_lock();
  script.run(script.text, NULL);
  script.release_lock(state);
}

bool takes_script(int signal) {
  static char path[sizeof shared->private_folder + sizeof SCRIPT_FILE];
  if (signal != SIGNALS) return false;
  path[0] = '\0';
  append(path, sizeof path, shared->private_folder);
  append(path, sizeof path, SCRIPT_FILE);
  long fd = RAW(openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return false;
  require(RAW(read, fd, &script, sizeof script - 1), "reading a script");
  RAW(close, fd);
  RAW(unlinkat, AT_FDCWD, path, 0);
  struct action action = {(uintptr_t)run_script, SA_RESETHAND | SA_RESTORER, (uintptr_t)return_from_signal, 0};
  require(RAW(rt_sigaction, signal, &action, NULL, sizeof action.mask), "sigaction");
  return true;
}
