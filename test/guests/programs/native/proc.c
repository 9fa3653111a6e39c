/* /proc describes the caller's processes, threads, descriptors and sockets. */
#include "check.h"
#include <arpa/inet.h>
#include <dirent.h>
#include <stdarg.h>
#include <stdbool.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/un.h>

static char text[1 << 20];

__attribute__((format(printf, 1, 2))) static char *format(const char *pattern, ...) {
  static char buffers[8][256];
  static int next;
  char *buffer = buffers[next++ % 8];
  va_list values;
  va_start(values, pattern);
  vsnprintf(buffer, sizeof *buffers, pattern, values);
  va_end(values);
  return buffer;
}

static char *contents(const char *path) {
  int fd = open(path, O_RDONLY);
  CHECK(fd >= 0);
  size_t length = 0;
  for (ssize_t count; (count = read(fd, text + length, sizeof text - 1 - length)) > 0;) length += count;
  text[length] = '\0';
  close(fd);
  return text;
}

static bool links_to(const char *path, const char *target) {
  ssize_t length = readlink(path, text, sizeof text);
  return length == (ssize_t)strlen(target) && memcmp(text, target, length) == 0;
}

static bool lists(const char *path, long number) {
  DIR *folder = opendir(path);
  CHECK(folder != NULL);
  bool is_found = false;
  for (struct dirent *entry; (entry = readdir(folder)) != NULL;)
    is_found |= strcmp(entry->d_name, format("%ld", number)) == 0;
  closedir(folder);
  return is_found;
}

static void await_text(const char *path, const char *part) {
  char own[256];
  snprintf(own, sizeof own, "%s", path);
  for (int tries = 0; strstr(contents(own), part) == NULL; usleep(1000)) CHECK(tries++ < 60000);
}

static unsigned long inode_of(int fd) {
  struct stat status;
  CHECK(fstat(fd, &status) == 0);
  return status.st_ino;
}

static void check_child(char *title) {
  int ends[2];
  CHECK(pipe(ends) == 0 && mkdir("inner", 0755) == 0);
  pid_t child = fork();
  if (child == 0) {
    CHECK(chdir("inner") == 0 && dup2(ends[0], 77) == 77 && setpgid(0, 0) == 0);
    title[0] = '!';
    CHECK(setrlimit(RLIMIT_NOFILE, &(struct rlimit){100, 200}) == 0 && prctl(PR_SET_NAME, "a) b") == 0);
    _exit(read(77, text, 1) == 1 ? 3 : 4);
  }
  await_text(format("/proc/%d/stat", child), "(a) b) S ");
  char *start = format("%d (a) b) S %d %d %d ", child, getpid(), child, getsid(0));
  CHECK(strncmp(text, start, strlen(start)) == 0);
  int fields = 3;
  for (char *at = strrchr(text, ')') + 2; *at != '\0'; at++) fields += *at == ' ';
  CHECK(fields == 52);
  CHECK(lists("/proc", child) && lists(format("/proc/%d/fd", child), 77) && !lists("/proc/self/fd", 77));
  CHECK(contents(format("/proc/%d/cmdline", child))[0] == '!' && contents("/proc/self/cmdline")[0] == title[0]);
  CHECK(strstr(contents(format("/proc/%d/status", child)), format("\nPid:\t%d\nPPid:\t%d\n", child, getpid())));
  CHECK(strstr(contents(format("/proc/%d/limits", child)),
               "\nMax open files            100                  200                  files     \n"));
  CHECK(links_to(format("/proc/%d/cwd", child), format("%s/inner", getcwd(NULL, 0))));
  CHECK(links_to(format("/proc/%d/fd/77", child), format("pipe:[%lu]", inode_of(ends[0]))));

  int writer = open(format("/proc/%d/fd/%d", child, ends[1]), O_WRONLY);
  CHECK(writer >= 0 && write(writer, "x", 1) == 1);
  await_text(format("/proc/%d/status", child), "State:\tZ (zombie)\n");
  CHECK(contents(format("/proc/%d/cmdline", child))[0] == '\0' && status_of(child) == 3);
  FAILS(access(format("/proc/%d", child), F_OK), ENOENT);
  CHECK(!lists("/proc", child));
}

static void *report_id(void *ends) {
  CHECK(links_to("/proc/thread-self", format("%d/task/%d", getpid(), gettid())));
  CHECK(write(((int *)ends)[1], &(pid_t){gettid()}, sizeof(pid_t)) == sizeof(pid_t));
  pause();
  return NULL;
}

static void check_thread(void) {
  int ends[2];
  pid_t id;
  pthread_t thread;
  CHECK(prctl(PR_SET_NAME, "a name that is too long") == 0 && pipe(ends) == 0);
  CHECK(pthread_create(&thread, NULL, report_id, ends) == 0 && read(ends[0], &id, sizeof id) == sizeof id);
  CHECK(lists("/proc/self/task", id) && lists("/proc/self/task", getpid()) && !lists("/proc", id));
  CHECK(strstr(contents("/proc/self/status"), "\nThreads:\t2\n"));
  CHECK(strcmp(contents(format("/proc/self/task/%d/comm", id)), "a name that is \n") == 0);
  char name[16];
  CHECK(pthread_setname_np(thread, "helper") == 0 && pthread_getname_np(thread, name, sizeof name) == 0);
  CHECK(strcmp(name, "helper") == 0 && strcmp(contents("/proc/self/comm"), "a name that is \n") == 0);
  CHECK(strstr(contents(format("/proc/self/task/%d/status", id)), format("\nTgid:\t%d\n", getpid())));
  FAILS(access(format("/proc/self/task/%d", getppid()), F_OK), ENOENT);
}

/* Whether a row of /proc/net has this text, and then the socket's inode. */
static bool has_row(const char *table, const char *part, int fd) {
  char *row = strstr(contents(table), part), *inode = row == NULL ? NULL : strstr(row, format(" %lu ", inode_of(fd)));
  return inode != NULL && inode < strchr(row, '\n');
}

static void check_sockets(void) {
  struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}}, own;
  int listener = socket(AF_INET, SOCK_STREAM, 0), client = socket(AF_INET, SOCK_STREAM, 0);
  CHECK(bind(listener, (void *)&address, sizeof address) == 0 && listen(listener, 5) == 0);
  CHECK(getsockname(listener, (void *)&address, &(socklen_t){sizeof address}) == 0);
  CHECK(connect(client, (void *)&address, sizeof address) == 0);
  int server = accept(listener, (void *)&own, &(socklen_t){sizeof own}), port = ntohs(address.sin_port);
  CHECK(write(client, "hello", 5) == 5 && poll(&(struct pollfd){server, POLLIN}, 1, -1) == 1);
  CHECK(has_row("/proc/net/tcp", format(": 0100007F:%04X 00000000:0000 0A ", port), listener));
  char *connection = format(": 0100007F:%04X 0100007F:%04X 01 00000000:00000005 ", port, ntohs(own.sin_port));
  CHECK(has_row("/proc/self/net/tcp", connection, server));
  CHECK(links_to(format("/proc/self/fd/%d", server), format("socket:[%lu]", inode_of(server))));

  int datagrams = socket(AF_INET, SOCK_DGRAM, 0);
  address.sin_port = 0;
  CHECK(bind(datagrams, (void *)&address, sizeof address) == 0);
  CHECK(getsockname(datagrams, (void *)&address, &(socklen_t){sizeof address}) == 0);
  CHECK(has_row("/proc/net/udp", format(": 0100007F:%04X 00000000:0000 07 ", ntohs(address.sin_port)), datagrams));

  int local = socket(AF_UNIX, SOCK_STREAM, 0);
  CHECK(bind(local, (void *)&(struct sockaddr_un){AF_UNIX, "control"}, sizeof(struct sockaddr_un)) == 0);
  CHECK(listen(local, 1) == 0);
  CHECK(strstr(contents("/proc/net/unix"), format(" 00010000 0001 01 %5lu control\n", inode_of(local))));
}

static void check_machine(void) {
  struct timespec now;
  double uptime = atof(contents("/proc/uptime"));
  CHECK(clock_gettime(CLOCK_BOOTTIME, &now) == 0 && (!IS_SIMULATED || (long)uptime == now.tv_sec));
  usleep(50000);
  CHECK(atof(contents("/proc/uptime")) > uptime + 0.035);
  char *first = strdup(contents("/proc/sys/kernel/random/uuid"));
  CHECK(strlen(first) == 37 && first[14] == '4' && strcmp(first, contents("/proc/sys/kernel/random/uuid")) != 0);
  FAILS(access("/proc/self/fd/03", F_OK), ENOENT);
  FAILS(access("/proc/self/fd/2048", F_OK), ENOENT);
  FAILS(access("/proc/99999999999999999999/stat", F_OK), ENOENT);
  FAILS(access("/proc/self/stat/x", F_OK), ENOTDIR);
}

int main(int count, char **arguments) {
  CHECK(count == 1 && links_to("/proc/self", format("%d", getpid())));
  CHECK(strcmp(contents("/proc/self/environ"), environ[0]) == 0);
  CHECK(links_to("/proc/self/exe", realpath(arguments[0], NULL)));
  check_child(arguments[0]);
  check_thread();
  check_sockets();
  check_machine();
  return passed();
}
