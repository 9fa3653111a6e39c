/* Expands `calls.def` with the macros that the includer has defined. Rows of the other kinds expand to nothing. */
#ifndef AREA
#define AREA(...)
#endif
#ifndef SUPPORTED
#define SUPPORTED(...)
#endif
#ifndef PARTLY
#define PARTLY(...)
#endif
#ifndef KERNEL
#define KERNEL(...)
#endif
#ifndef OLDER
#define OLDER(...)
#endif
#ifndef FAILS
#define FAILS(...)
#endif
#ifndef STOPS
#define STOPS(...)
#endif

#include "calls.def"

#undef AREA
#undef SUPPORTED
#undef PARTLY
#undef KERNEL
#undef OLDER
#undef FAILS
#undef STOPS
