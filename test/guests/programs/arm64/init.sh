#!/bin/sh
# Process 1 of the virtual machine. Runs /home/job.sh as an ordinary user, and powers off.
export PATH=/usr/bin HOME=/home SPLITBRAIN_NATIVE_BUILD=/opt/native
busybox mount -t proc proc /proc
busybox --install -s /usr/bin
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
mkdir -p /dev/shm /home/out
ln -s /proc/self/fd /dev/fd
ip link set lo up
echo "user:x:1000:1000::/home:/bin/sh" >/etc/passwd
echo "127.0.0.1 localhost" >/etc/hosts
chown -R 1000:1000 /home
chmod 1777 /tmp /dev/shm
# Installing the packages would have compiled these. Without that, each start of the server does.
python3 -c "import http.server, platform, redis"

su -p user -c "sh /home/job.sh"
sync
mount -o remount,ro /dev/root /
poweroff -f
