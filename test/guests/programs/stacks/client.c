#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <stdio.h>
#include <unistd.h>

static void save(void) {
  int fd = open("/data/a.tmp", O_WRONLY | O_CREAT, 0600);
  if (write(fd, "one", 3) < 0) perror("write"); // write
  if (fsync(fd) < 0) perror("fsync"); // sync
  if (rename("/data/a.tmp", "/data/a") < 0) perror("rename"); // rename
}

int main(void) {
  struct addrinfo *peer;
  sleep(1);
  save();
  if (getaddrinfo("peer", "80", NULL, &peer) != 0) return 1;
  int fd = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(fd, peer->ai_addr, peer->ai_addrlen) < 0) return 1;
  if (dprintf(fd, "GET / HTTP/1.0\r\n\r\n") < 0) return 1; // send
  pause(); // wait
  return puts("not reached");
}
