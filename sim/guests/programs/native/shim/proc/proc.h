/*
 * The generated part of /proc. It shows the instance's own processes and sockets, from the shared state. A file is a
 * copy in memory that is made when it is opened. The fixed files are in `../../machine-files.ts`.
 */
#pragma once
#include "../shim.h"

/* The unit of times in /proc. */
#define TICK (10 * MILLISECOND)

/* Whose folder a file is in. A zombie has no task, and neither has process 1, which stands for the container's init. */
struct subject {
  const struct process *process;
  const struct task *task;
  /* The name of the folder: the id of the process or of one of its threads. */
  int id;
  /* Whether the path goes through `task/N`. */
  bool is_thread;
};

/* proc.c */
typedef void add_entry(const char *name, int type);
struct subject subject_with(int id);
void list_descriptors(const struct subject *subject, add_entry *add, int type);

/* proc-text.c */
void begin_text(int fd);
void end_text(void);
void emit_bytes(const char *bytes, size_t count);
/* Knows %s, %c, %d, %u, %x, %X and %o, with a width, `0`, `-` and `l`. */
void emit(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Where a line's field starts. Spaces separate them, and the first has the index 0. */
char *field_of(char *line, int index);
void read_lines(const char *real, void (*use)(char *line));

/* proc-process.c */
/* A path in the real /proc for the subject, which must have a task. In a static buffer. */
const char *real_proc_path(const struct subject *subject, const char *name);
void emit_stat(const struct subject *subject);
void emit_statm(const struct subject *subject);
void emit_status(const struct subject *subject);
void emit_comm(const struct subject *subject);
void emit_cmdline(const struct subject *subject);
void emit_environ(const struct subject *subject);
void emit_children(const struct subject *subject);
void emit_limits(const struct subject *subject);
void emit_fdinfo(const struct subject *subject, int fd);

/* memory-map.c */
void emit_maps(const struct subject *subject);

/* proc-machine.c */
void emit_machine_stat(void);
void emit_uptime(void);
void emit_loadavg(void);
void emit_host_name(void);
void emit_uuid(void);

/* proc-net.c */
void emit_tcp(void);
void emit_tcp6(void);
void emit_udp(void);
void emit_udp6(void);
void emit_unix(void);
