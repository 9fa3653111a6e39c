/* Formats the text of a file in /proc, and reads the lines of a real one. */
#include "proc.h"
#include <stdarg.h>

static char pending[PAGE];
static size_t pending_bytes;
static int target;

void begin_text(int fd) {
  target = fd;
  pending_bytes = 0;
}

void end_text(void) {
  require(RAW(write, target, pending, pending_bytes), "writing a file of /proc");
  pending_bytes = 0;
}

void emit_bytes(const char *bytes, size_t count) {
  for (size_t at = 0; at < count; at++) {
    if (pending_bytes == sizeof pending) end_text();
    pending[pending_bytes++] = bytes[at];
  }
}

struct field {
  bool is_left, is_long;
  char filler;
  size_t width;
};

static void emit_field(struct field field, const char *text) {
  size_t length = strlen(text);
  if (field.is_left) emit_bytes(text, length);
  for (size_t at = length; at < field.width; at++) emit_bytes(&field.filler, 1);
  if (!field.is_left) emit_bytes(text, length);
}

static void emit_number(struct field field, char conversion, unsigned long number) {
  const char *digits = conversion == 'X' ? "0123456789ABCDEF" : "0123456789abcdef";
  unsigned base = conversion == 'o' ? 8 : conversion == 'x' || conversion == 'X' ? 16 : 10;
  bool is_negative = conversion == 'd' && (long)number < 0;
  if (is_negative) number = -number;
  char text[24] = {0}, *first = text + sizeof text - 1;
  do *--first = digits[number % base];
  while ((number /= base) != 0);
  if (is_negative) *--first = '-';
  emit_field(field, first);
}

/* `format` is just after the percent sign. Returns the place of the conversion's letter. */
static const char *read_field(const char *format, struct field *field) {
  *field = (struct field){.is_left = *format == '-', .filler = *format == '0' ? '0' : ' '};
  if (field->is_left) format++;
  for (; *format >= '0' && *format <= '9'; format++) field->width = 10 * field->width + (size_t)(*format - '0');
  field->is_long = *format == 'l';
  return field->is_long ? format + 1 : format;
}

void emit(const char *format, ...) {
  va_list values;
  va_start(values, format);
  for (; *format != '\0'; format++) {
    if (*format != '%') {
      emit_bytes(format, 1);
      continue;
    }
    struct field field;
    format = read_field(format + 1, &field);
    if (*format == 's') emit_field(field, va_arg(values, const char *));
    else if (*format == 'c') emit_bytes(&(char){(char)va_arg(values, int)}, 1);
    else if (field.is_long) emit_number(field, *format, va_arg(values, unsigned long));
    else if (*format == 'd') emit_number(field, 'd', (unsigned long)(long)va_arg(values, int));
    else emit_number(field, *format, va_arg(values, unsigned));
  }
  va_end(values);
}

char *field_of(char *line, int index) {
  for (; index > 0; index--) {
    while (*line != '\0' && *line != ' ') line++;
    while (*line == ' ') line++;
  }
  return line;
}

void read_lines(const char *real, void (*use)(char *line)) {
  long fd = RAW(openat, AT_FDCWD, real, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return;
  static char chunk[PAGE], line[2 * MAX_PATH];
  size_t length = 0;
  for (long count; (count = RAW(read, fd, chunk, sizeof chunk)) > 0;) {
    for (long at = 0; at < count; at++) {
      if (chunk[at] != '\n') {
        if (length < sizeof line - 1) line[length++] = chunk[at];
        continue;
      }
      line[length] = '\0';
      length = 0;
      use(line);
    }
  }
  RAW(close, fd);
}
