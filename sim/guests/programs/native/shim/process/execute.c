/* `execve`. The kernel always executes the shim again, which then loads the program that was asked for. */
#include "../shim.h"
#include <sys/mman.h>
#include <unistd.h>

/* Linux's limits. */
#define MAX_SCRIPT_DEPTH 4
#define FIRST_LINE_BYTES 256

static bool is_blank(char letter) { return letter == ' ' || letter == '\t'; }

/* Splits `#!interpreter argument` in place. `argument` is NULL if there is none. */
static char *split_first_line(char *line, char **argument) {
  char *end = line;
  while (*end != '\0' && *end != '\n') end++;
  while (is_blank(end[-1])) end--;
  *end = '\0';
  char *interpreter = line + 2, *rest;
  while (is_blank(*interpreter)) interpreter++;
  for (rest = interpreter; *rest != '\0' && !is_blank(*rest);) rest++;
  while (is_blank(*rest)) *rest++ = '\0';
  *argument = *rest == '\0' ? NULL : rest;
  return interpreter;
}

static struct place place;

static long open_executable(int folder, const char *path, int flags) {
  long error = resolve_existing(folder, path, flags, &place);
  if (error < 0) return error;
  error = S_ISREG(place.at.node->mode) ? check_access(place.at.node, X_OK) : -EACCES;
  return error < 0 ? error : RAW(openat, AT_FDCWD, place.real, O_RDONLY | O_CLOEXEC);
}

const char *interpreter_path(const char *path) {
  long error = resolve_existing(AT_FDCWD, path, 0, &place);
  if (error < 0) refuse(REFUSED_EXECUTABLE, -error, path);
  return place.real;
}

static long execute_image(int fd, char **arguments, char *const *environment) {
  long error = check_image(fd);
  if (error == -ELIBBAD) refuse(REFUSED_EXECUTABLE, ENOEXEC, arguments[0]);
  if (error < 0) return error;
  struct process *process = current_process();
  static char before[MAX_PATH];
  static struct credentials credentials;
  memcpy(before, process->executable, sizeof before);
  credentials = process->credentials;
  apply_executable(place.at.node);
  process->executable[0] = '\0';
  append(process->executable, sizeof process->executable, path_of(fd));
  error = RAW(execveat, SHIM_FD, "", arguments, environment, AT_EMPTY_PATH);
  memcpy(process->executable, before, sizeof before);
  process->credentials = credentials;
  return error;
}

/* `arguments` has room before it for those of interpreters. */
static long execute(int folder, const char *path, char **arguments, char *const *environment) {
  static char lines[MAX_SCRIPT_DEPTH + 1][FIRST_LINE_BYTES];
  for (int depth = 0; depth <= MAX_SCRIPT_DEPTH; depth++) {
    long fd = open_executable(folder, path, folder != AT_FDCWD ? AT_EMPTY_PATH : 0);
    if (fd < 0) return fd;
    char *line = memset(lines[depth], 0, FIRST_LINE_BYTES), *argument;
    long result = RAW(pread64, fd, line, FIRST_LINE_BYTES - 1, 0);
    bool is_script = starts_with(line, "#!");
    if (result >= 0 && !is_script) result = execute_image((int)fd, arguments, environment);
    RAW(close, fd);
    if (result < 0) return result;
    *arguments = (char *)path;
    path = split_first_line(line, &argument);
    if (argument != NULL) *--arguments = argument;
    *--arguments = (char *)path;
    folder = AT_FDCWD;
  }
  return -ELOOP;
}

static const char *base_name(const char *path) {
  const char *name = path;
  for (; *path != '\0'; path++)
    if (*path == '/') name = path + 1;
  return name;
}

/* A process has the name that it was called by, also if that is a link or a script. */
static long execute_as(const char *name, int folder, const char *path, char **arguments, char *const *environment) {
  char before[COMM_BYTES];
  memcpy(before, current_task()->attributes.comm, sizeof before);
  name_task(current_task(), name, strlen(name));
  long error = execute(folder, path, arguments, environment);
  name_task(current_task(), before, sizeof before);
  return error;
}

long sys_execve(int folder, const char *path, char *const *arguments, char *const *environment) {
  if (path == NULL) return -EFAULT;
  size_t count = 0, room = 2 * (MAX_SCRIPT_DEPTH + 1);
  while (arguments != NULL && arguments[count] != NULL) count++;
  /* After `posix_spawn` the parent has the same memory, and keeps a mapping. Most lists need none. */
  static char *usual[512];
  size_t bytes = (room + count + 2) * sizeof(char *);
  long address = bytes <= sizeof usual
                     ? (long)usual
                     : RAW(mmap, 0, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (is_error(address)) return address;
  char **copy = (char **)memset((void *)address, 0, bytes) + room;
  copy[0] = (char *)"";
  for (size_t at = 0; at < count; at++) copy[at] = arguments[at];
  long error = execute_as(base_name(path), folder, path, copy, environment);
  if (address != (long)usual) RAW(munmap, address, bytes);
  return error;
}

static const char *search_path_in(char *const *environment) {
  for (; *environment != NULL; environment++)
    if (starts_with(*environment, "PATH=")) return *environment + strlen("PATH=");
  return "";
}

long execute_first(const char *name, char *const *arguments, char *const *environment) {
  if (contains(name, "/")) return sys_execve(AT_FDCWD, name, arguments, environment);
  static char path[MAX_PATH];
  long error = -ENOENT;
  for (const char *rest = search_path_in(environment); *rest != '\0';) {
    size_t length = 0;
    for (; *rest != '\0' && *rest != ':'; rest++)
      if (length < sizeof path - 1) path[length++] = *rest;
    if (*rest == ':') rest++;
    path[length] = '\0';
    append(path, sizeof path, "/");
    append(path, sizeof path, name);
    long result = sys_execve(AT_FDCWD, path, arguments, environment);
    if (result != -ENOENT && result != -ENOTDIR) error = result;
  }
  return error;
}
