/* The simulated machine as system calls describe it: one processor, 4 GiB of memory and two network interfaces. */
#include "shim.h"
#include <net/if.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#define MEMORY_BYTES (4ULL << 30)

void fill_random(void *bytes, size_t count) {
  for (size_t at = 0; at < count; at += sizeof(uint64_t)) {
    uint64_t word = next_random(&current_process()->random);
    memcpy((char *)bytes + at, &word, MIN(sizeof word, count - at));
  }
}

long sys_getrandom(void *bytes, size_t count, unsigned flags) {
  enum { KNOWN_FLAGS = 7 };
  if (flags & ~(unsigned)KNOWN_FLAGS) return -EINVAL;
  fill_random(bytes, count);
  return (long)count;
}

long sys_getcpu(unsigned *processor, unsigned *node) {
  if (processor != NULL) *processor = 0;
  if (node != NULL) *node = 0;
  return 0;
}

long sys_uname(void *names) {
  struct utsname own = {.sysname = "Linux", .release = "5.15.0", .version = "#1 SMP", .domainname = "(none)"};
  append(own.nodename, sizeof own.nodename, shared->host_name);
  append(own.machine, sizeof own.machine, MACHINE_NAME);
  memcpy(names, &own, sizeof own);
  return 0;
}

long sys_sysinfo(void *information) {
  struct sysinfo own = {.totalram = MEMORY_BYTES, .freeram = MEMORY_BYTES / 2, .procs = 1, .mem_unit = 1};
  own.uptime = read_clock(CLOCK_BOOTTIME) / SECOND;
  memcpy(information, &own, sizeof own);
  return 0;
}

static const char *const interfaces[] = {"lo", "eth0"};

static void set_address(struct ifreq *request, uint32_t address) {
  struct sockaddr_in own = {.sin_family = AF_INET, .sin_addr = {__builtin_bswap32(address)}};
  memcpy(&request->ifr_addr, &own, sizeof own);
}

static long list_interfaces(struct ifconf *list) {
  int room =
      list->ifc_req == NULL ? COUNT(interfaces) : MIN(COUNT(interfaces), list->ifc_len / (int)sizeof(struct ifreq));
  for (int at = 0; at < room && list->ifc_req != NULL; at++) {
    struct ifreq *request = memset(&list->ifc_req[at], 0, sizeof *request);
    append(request->ifr_name, IFNAMSIZ, interfaces[at]);
    set_address(request, at == 0 ? LOOPBACK : shared->address);
  }
  list->ifc_len = room * (int)sizeof(struct ifreq);
  return 0;
}

/* `../../netlink.ts` describes the same interfaces. */
long interface_ioctl(unsigned long request, void *argument) {
  if (request == SIOCGIFCONF) return list_interfaces(argument);
  struct ifreq *named = argument;
  if (request == SIOCGIFNAME) {
    if (named->ifr_ifindex < 1 || named->ifr_ifindex > COUNT(interfaces)) return -ENODEV;
    named->ifr_name[0] = '\0';
    append(named->ifr_name, IFNAMSIZ, interfaces[named->ifr_ifindex - 1]);
    return 0;
  }
  bool is_loopback = strcmp(named->ifr_name, interfaces[0]) == 0;
  if (!is_loopback && strcmp(named->ifr_name, interfaces[1]) != 0) return -ENODEV;
  memset(&named->ifr_ifru, 0, sizeof named->ifr_ifru);
  switch (request) {
  case SIOCGIFINDEX: named->ifr_ifindex = is_loopback ? 1 : 2; break;
  case SIOCGIFFLAGS: named->ifr_flags = IFF_UP | IFF_RUNNING | (is_loopback ? IFF_LOOPBACK : 0); break;
  case SIOCGIFADDR: set_address(named, is_loopback ? LOOPBACK : shared->address); break;
  case SIOCGIFNETMASK: set_address(named, 0xff000000); break;
  case SIOCGIFBRDADDR: set_address(named, is_loopback ? 0 : shared->address | 0xffffff); break;
  case SIOCGIFMTU: named->ifr_mtu = 1500; break;
  case SIOCGIFHWADDR:
    if (!is_loopback) named->ifr_hwaddr.sa_data[0] = 2;
    if (!is_loopback) memcpy(named->ifr_hwaddr.sa_data + 2, &(uint32_t){__builtin_bswap32(shared->address)}, 4);
    break;
  default: return -EINVAL;
  }
  return 0;
}

/*
 * A System V segment would outlive the run. Each is anonymous memory instead, which only children share.
 * PostgreSQL uses one as a lock on its folder.
 */
static size_t segment_bytes;

long sys_shmget(size_t size, int flags) {
  if ((flags & IPC_CREAT) == 0) return -ENOENT;
  segment_bytes = size;
  return 1;
}

long sys_shmat(void) {
  if (segment_bytes == 0) return -EINVAL;
  size_t size = segment_bytes;
  segment_bytes = 0;
  return RAW(mmap, 0, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
}
