/*
 * The names of Unix sockets. A real path may be too long for an address, and an abstract name is visible to the whole
 * machine, so the kernel never gets a program's name. It gets one that ends in the name's number in a table.
 */
#include "../shim.h"

#define PATH_OFFSET offsetof(struct sockaddr_un, sun_path)
#define AUTOMATIC_DIGITS 5

long read_unix_name(const void *address, socklen_t length, struct unix_name *name) {
  if (length <= PATH_OFFSET || length > sizeof(struct sockaddr_un)) return -EINVAL;
  if (address == NULL) return -EFAULT;
  sa_family_t family;
  memcpy(&family, address, sizeof family);
  if (family != AF_UNIX) return -EINVAL;
  *name = (struct unix_name){.length = length - (uint32_t)PATH_OFFSET};
  memcpy(name->bytes, (const char *)address + PATH_OFFSET, name->length);
  if (name->bytes[0] != '\0') name->length = (uint32_t)strlen(name->bytes) + 1;
  return 0;
}

/* Linux chooses five hexadecimal digits. */
static struct unix_name automatic_name(uint32_t number) {
  struct unix_name name = {.length = 1 + AUTOMATIC_DIGITS};
  for (int at = AUTOMATIC_DIGITS; at > 0; at--) {
    name.bytes[at] = "0123456789abcdef"[number % 16];
    number /= 16;
  }
  return name;
}

struct unix_name next_unix_name(void) {
  return automatic_name(++shared->network.last_unix_name);
}

static bool is_equal(const struct unix_name *a, const struct unix_name *b) {
  for (uint32_t at = 0; at < a->length; at++)
    if (a->bytes[at] != b->bytes[at]) return false;
  return a->length == b->length;
}

int number_of_name(const struct unix_name *name, bool adds) {
  struct network *network = &shared->network;
  for (int number = network->unix_name_count - 1; number >= 0; number--)
    if (is_equal(name, &network->unix_names[number])) return number;
  if (!adds) return -1;
  if (network->unix_name_count == MAX_UNIX_NAMES) exceed_limit(MAX_UNIX_NAMES, "names of Unix sockets");
  network->unix_names[network->unix_name_count] = *name;
  return network->unix_name_count++;
}

void append_name_number(char *buffer, size_t size, int number) {
  append(buffer, size, ".splitbrain-");
  append_number(buffer, size, (unsigned long)number);
}

void write_unix_name(const struct sockaddr_un *real, socklen_t real_length, void *address, socklen_t *length) {
  if (real_length <= PATH_OFFSET) return copy_out(real, real_length, address, length);
  const char *digits = real->sun_path + 1;
  int number = -1;
  for (; digits < (const char *)real + real_length && *digits != '\0'; digits++) {
    if (*digits == '-') number = 0;
    else if (number >= 0) number = number * 10 + *digits - '0';
    if (*digits != '-' && (*digits < '0' || *digits > '9')) number = -1;
  }
  /* The kernel itself names a socket of a pair that has SO_PASSCRED. */
  struct unix_name name = number < 0 ? automatic_name(0) : shared->network.unix_names[number];
  char shown[PATH_OFFSET + sizeof name.bytes];
  memcpy(shown, real, PATH_OFFSET);
  memcpy(shown + PATH_OFFSET, name.bytes, name.length);
  copy_out(shown, (socklen_t)PATH_OFFSET + name.length, address, length);
}
