/* The few string functions that the shim needs, and those that the compiler may call by itself. */
#include "shim.h"

void *memmove(void *to, const void *from, size_t count) {
  char *target = to;
  const char *source = from;
  if (target < source)
    for (size_t at = 0; at < count; at++) target[at] = source[at];
  else
    while (count-- > 0) target[count] = source[count];
  return to;
}

void *memcpy(void *restrict to, const void *restrict from, size_t count) {
  for (size_t at = 0; at < count; at++) ((char *)to)[at] = ((const char *)from)[at];
  return to;
}

void *memset(void *to, int value, size_t count) {
  for (size_t at = 0; at < count; at++) ((char *)to)[at] = (char)value;
  return to;
}

size_t strlen(const char *text) {
  size_t length = 0;
  while (text[length] != '\0') length++;
  return length;
}

static size_t common_length(const char *a, const char *b) {
  size_t length = 0;
  while (a[length] != '\0' && a[length] == b[length]) length++;
  return length;
}

int strcmp(const char *a, const char *b) {
  size_t at = common_length(a, b);
  return (unsigned char)a[at] - (unsigned char)b[at];
}

bool starts_with(const char *text, const char *prefix) { return prefix[common_length(prefix, text)] == '\0'; }

bool contains(const char *text, const char *part) {
  for (; *text != '\0'; text++)
    if (starts_with(text, part)) return true;
  return false;
}

bool is_below(const char *path, const char *folder) {
  size_t at = common_length(folder, path);
  return folder[at] == '\0' && (path[at] == '\0' || path[at] == '/');
}

bool append(char *buffer, size_t size, const char *text) {
  size_t at = strlen(buffer);
  while (*text != '\0' && at + 1 < size) buffer[at++] = *text++;
  buffer[at] = '\0';
  return *text == '\0';
}

void append_number(char *buffer, size_t size, unsigned long number) {
  char digits[24] = {0}, *first = digits + sizeof digits - 1;
  do *--first = (char)('0' + number % 10);
  while ((number /= 10) != 0);
  append(buffer, size, first);
}
