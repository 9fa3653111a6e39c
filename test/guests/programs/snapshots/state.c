/* A server with state of many kinds in the kernel. Each request changes all of it, and the reply shows all of it. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#define MAP(flags, fd) mmap(NULL, 8192, PROT_READ | PROT_WRITE, flags, fd, 0)

static int journal, twin, unnamed, relinked, memory, locked, events, counter, queue[2], pair[2], orders[2], results[2];
static int listener, client, accepted, pidfd, drained[2];
static int *anonymous, *mapped, *unforked, *wiped;
static sem_t *semaphore, asked, answered;
static DIR *folder;
static __thread int own_count;
static int thread_count;
static const struct sockaddr_un name = {AF_UNIX, "/tmp/socket"};

static void *count_in_thread(void *unused) {
  for (own_count = 100;; sem_post(&answered)) {
    sem_wait(&asked);
    thread_count = ++own_count;
  }
  return unused;
}

/* It reports whether its parent still holds both locks, and moves the position that they share. */
static void serve_as_child(void) {
  for (char byte; read(orders[0], &byte, 1) == 1;) {
    struct flock lock = {.l_type = F_WRLCK};
    int other = open("/data/locked", O_RDWR);
    fcntl(other, F_GETLK, &lock);
    int result[] = {flock(other, LOCK_EX | LOCK_NB), lock.l_pid, (int)lock.l_len, ++anonymous[0]};
    close(other);
    write(journal, "c", 1);
    write(results[1], result, sizeof result);
  }
  _exit(0);
}

static void open_files(void) {
  journal = open("/data/journal", O_RDWR | O_CREAT, 0644);
  twin = dup(journal);
  link("/data/journal", "/data/link");
  symlink("journal", "/data/symlink");
  unnamed = open("/data/unnamed", O_RDWR | O_CREAT, 0644);
  unlink("/data/unnamed");
  relinked = open("/data/draft", O_RDWR | O_CREAT, 0644);
  link("/data/draft", "/data/final");
  unlink("/data/draft");
  memory = memfd_create("memory", 0);
  mkdir("/data/0", 0755);
  close(open("/data/0/inside", O_WRONLY | O_CREAT, 0644));
  folder = opendir("/data");
  int file = open("/data/mapped", O_RDWR | O_CREAT, 0644);
  ftruncate(file, 8192);
  mapped = MAP(MAP_SHARED, file);
  close(file);
  anonymous = MAP(MAP_SHARED | MAP_ANONYMOUS, -1);
  madvise(unforked = MAP(MAP_PRIVATE | MAP_ANONYMOUS, -1), 8192, MADV_DONTFORK);
  madvise(wiped = MAP(MAP_PRIVATE | MAP_ANONYMOUS, -1), 8192, MADV_WIPEONFORK);
  semaphore = sem_open("/semaphore", O_CREAT, 0600, 3);
  unforked[0] = wiped[0] = mapped[0] = 7;
}

static void open_channels(void) {
  pipe(queue);
  write(queue[1], "abc", 3);
  socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
  write(pair[0], "xyz", 3);
  listener = socket(AF_UNIX, SOCK_STREAM, 0);
  bind(listener, (const void *)&name, sizeof name);
  listen(listener, 5);
  connect(client = socket(AF_UNIX, SOCK_STREAM, 0), (const void *)&name, sizeof name);
  accepted = accept(listener, NULL, NULL);
  counter = eventfd(5, EFD_SEMAPHORE);
  events = epoll_create1(0);
  epoll_ctl(events, EPOLL_CTL_ADD, counter, &(struct epoll_event){EPOLLIN | EPOLLET, {.u32 = 1}});
  epoll_ctl(events, EPOLL_CTL_ADD, queue[0], &(struct epoll_event){EPOLLIN | EPOLLONESHOT, {.u32 = 2}});
  pipe(drained);
  write(drained[1], "d", 1);
  epoll_ctl(events, EPOLL_CTL_ADD, drained[0], &(struct epoll_event){EPOLLIN | EPOLLONESHOT, {.u32 = 3}});
  epoll_wait(events, (struct epoll_event[3]){0}, 3, 0);
  read(drained[0], (char[1]){0}, 1);
}

static void show_file(FILE *out, int fd, char letter) {
  char text[64] = "";
  struct stat status;
  write(fd, &letter, 1);
  pread(fd, text, sizeof text - 1, 0);
  fstat(fd, &status);
  fprintf(out, "%s %ld %ld %ld; ", text, lseek(fd, 0, SEEK_CUR), (long)status.st_ino, (long)status.st_nlink);
}

static void show_files(FILE *out, int round, char letter) {
  char from[32], to[32];
  for (int *fd = (int[]){journal, twin, unnamed, relinked, memory, -1}; *fd >= 0; fd++) show_file(out, *fd, letter);
  snprintf(from, sizeof from, "/data/%d", round);
  snprintf(to, sizeof to, "/data/%d", round + 1);
  struct stat status = {0};
  fprintf(out, "rename %d; ", rename(from, to));
  stat(strcat(to, "/inside"), &status);
  const struct dirent *entry = readdir(folder);
  fprintf(out, "%ld %s; ", (long)status.st_ino, entry == NULL ? "end" : entry->d_name);
  if (round % 3 == 2) fsync(journal);
  int value;
  sem_post(semaphore);
  sem_getvalue(semaphore, &value);
  fprintf(out, "%d %d %d %d %d; ", mapped[0] += letter, anonymous[1024] += letter, unforked[0]++, wiped[0]++, value);
}

static void show_channels(FILE *out, char letter) {
  char piped, paired;
  struct epoll_event ready[2];
  eventfd_t taken;
  write(queue[1], &letter, 1);
  read(queue[0], &piped, 1);
  write(pair[0], &letter, 1);
  read(pair[1], &paired, 1);
  write(drained[1], &letter, 1);
  fprintf(out, "%c %c %d ", piped, paired, epoll_wait(events, ready, 2, 0));
  read(drained[0], &piped, 1);
  fputc(piped, out);
  eventfd_write(counter, 1);
  eventfd_read(counter, &taken);
  fprintf(out, "%d %d; ", epoll_wait(events, ready, 2, 0), (int)taken);
  struct ucred old, fresh;
  struct sockaddr_un peer = {0};
  struct stat status;
  int second = socket(AF_UNIX, SOCK_STREAM, 0);
  connect(second, (const void *)&name, sizeof name);
  close(accept(listener, NULL, NULL));
  getsockopt(accepted, SOL_SOCKET, SO_PEERCRED, &old, &(socklen_t){sizeof old});
  getsockopt(second, SOL_SOCKET, SO_PEERCRED, &fresh, &(socklen_t){sizeof fresh});
  getpeername(client, (void *)&peer, &(socklen_t){sizeof peer});
  close(second);
  fstat(queue[0], &status);
  fprintf(out, "%d %d %s %ld %ld; ", old.pid, fresh.pid, peer.sun_path, (long)status.st_ino,
          syscall(SYS_pidfd_send_signal, pidfd, 0, NULL, 0));
}

static void show_others(FILE *out) {
  int result[4];
  write(orders[1], "", 1);
  read(results[0], result, sizeof result);
  sem_post(&asked);
  sem_wait(&answered);
  fprintf(out, "locks %d %d %d; %d %d", result[0], result[1], result[2], result[3], thread_count);
}

int main(void) {
  system("cksum /data/* 2>&1");
  open_files();
  pipe(orders);
  pipe(results);
  pid_t child = fork();
  if (child == 0) serve_as_child();
  pidfd = (int)syscall(SYS_pidfd_open, child, 0);
  flock(locked = open("/data/locked", O_RDWR | O_CREAT, 0644), LOCK_EX);
  fcntl(locked, F_SETLK, &(struct flock){.l_type = F_WRLCK, .l_len = 10});
  unlink(name.sun_path);
  open_channels();
  pthread_create(&(pthread_t){0}, NULL, count_in_thread, NULL);
  int server = socket(AF_INET, SOCK_STREAM, 0);
  bind(server, (void *)&(struct sockaddr_in){AF_INET, htons(80)}, sizeof(struct sockaddr_in));
  listen(server, 16);
  for (int round = 0;; round++) {
    char request[1024];
    int connection = accept(server, NULL, NULL);
    read(connection, request, sizeof request);
    FILE *out = fdopen(connection, "w");
    fprintf(out, "HTTP/1.0 200 OK\r\n\r\n");
    show_files(out, round, request[strlen("GET /")]);
    show_channels(out, request[strlen("GET /")]);
    show_others(out);
    fclose(out);
  }
}
