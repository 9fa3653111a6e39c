#include "check.h"
#include <spawn.h>

static void *replace_process(void *unused) { return execl("/bin/sh", "sh", "-c", "exit 6", NULL), unused; }

int main(void) {
  pid_t self = getpid(), child = fork();
  if (child == 0) _exit(getppid() == self ? 3 : 4);
  CHECK(status_of(child) == 3);
  FAILS(wait(NULL), ECHILD);

  CHECK(posix_spawnp(&child, "sh", NULL, NULL, (char *[]){"sh", "-c", "exit 5", NULL}, (char *[]){NULL}) == 0);
  CHECK(status_of(child) == 5);
  CHECK(posix_spawn(&child, "/no/such/program", NULL, NULL, (char *[]){"x", NULL}, environ) == ENOENT);
  if ((child = vfork()) == 0) execl("/bin/true", "true", NULL), _exit(1);
  CHECK(status_of(child) == 0);

  /* A child with an empty environment, started by the C library itself, still sleeps on the same clock. */
  long start = now_ms();
  CHECK(system("env -i /bin/sleep 0.05") == 0);
  TOOK(start, 50);

  char line[64];
  FILE *output = popen("head -c 1000000 /dev/zero | wc -c", "r");
  CHECK(fgets(line, sizeof line, output) != NULL && atoi(line) == 1000000 && pclose(output) == 0);

  FILE *script = fopen("script", "w");
  CHECK(fputs("#! /bin/echo  one two \n", script) >= 0 && fclose(script) == 0);
  FAILS(execl("script", "script", NULL), EACCES);
  CHECK(chmod("script", 0755) == 0);
  output = popen("./script three", "r");
  CHECK(fgets(line, sizeof line, output) != NULL && strcmp(line, "one two ./script three\n") == 0);
  CHECK(pclose(output) == 0);

  if ((child = fork()) == 0) pthread_create(&(pthread_t){0}, NULL, replace_process, NULL), pause();
  CHECK(status_of(child) == 6);

  if ((child = fork()) == 0) pause();
  CHECK(setpgid(child, child) == 0 && waitpid(child, NULL, WNOHANG) == 0 && kill(-child, SIGKILL) == 0);
  CHECK(status_of(child) == -SIGKILL);
  if ((child = fork()) == 0) *(volatile int *)8 = 0;
  CHECK(status_of(child) == -SIGSEGV);

  /* Closing every descriptor must not cut a child off from the simulation. */
  if ((child = fork()) == 0) {
    for (int fd = 3; fd < 4096; fd++) close(fd);
    execl("/bin/sleep", "sleep", "0.01", NULL);
  }
  CHECK(status_of(child) == 0);

  start = now_ms();
  CHECK(system("mkfifo pipe && { sleep 0.02; echo late > pipe; } & sleep 0.01; until [ -p pipe ]; do :; done; "
               "read word < pipe; [ $word = late ]") == 0);
  return passed();
}
