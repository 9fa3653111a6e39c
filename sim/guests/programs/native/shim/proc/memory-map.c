/*
 * /proc/PID/maps without what differs between runs: the kernel's random addresses, and real paths and inodes.
 * The C library reads it to find the stack, so even its length would change a run.
 */
#include "proc.h"

/* A line has these fields, and then a path if it maps a file. */
enum { RANGE, ACCESS, OFFSET, DEVICE, INODE, NAME };

static const char *parse_address(const char *text, uintptr_t *address) {
  for (*address = 0; *text != '-' && *text != ' '; text++)
    *address = 16 * *address + (uintptr_t)(*text <= '9' ? *text - '0' : *text - 'a' + 10);
  return text + 1;
}

static void emit_mapping(char *line) {
  uintptr_t start, end;
  parse_address(parse_address(line, &start), &end);
  if (end > MAPPINGS_TOP) return;
  static char path[MAX_PATH];
  path[0] = '\0';
  bool is_ours = start >= SHARED_ADDRESS && start < HEAP_ADDRESS && (start < INTERPRETER_ADDRESS || start >= STACK_TOP);
  if (!is_ours) append(path, sizeof path, end == STACK_TOP ? "[stack]" : field_of(line, NAME));
  to_program_path(path);
  *field_of(line, DEVICE) = '\0';
  emit("%s%s %s\n", line, path[0] == '/' ? "08:00 1" : "00:00 0", path);
}

void emit_maps(const struct subject *subject) {
  if (subject->task != NULL) read_lines(real_proc_path(subject, "maps"), emit_mapping);
}
