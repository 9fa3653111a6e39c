#pragma once
#include "../shim.h"

/* Installs a handler for a signal that would end the process, if the signal only announces a script for Python. */
bool takes_script(int signal);
