<?php
usleep(100000);
echo date("Y"), " ", random_int(0, PHP_INT_MAX), mt_rand();
