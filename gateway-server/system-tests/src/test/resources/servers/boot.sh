# Boots systemd in an overlay of this machine's root file system. See SystemdContainer.java.
# Usage: sh -e boot.sh DIRECTORY CGROUP, as the first process of new PID and mount namespaces.
cd "$1"
mkdir -p upper work root cgroups
mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work overlay root
mount -t cgroup2 cgroup2 cgroups
mkdir "cgroups/$2"
echo $$ >"cgroups/$2/cgroup.procs"

# The guest must not change the kernel's settings or use the machine's devices.
cd root
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev
# To start a unit with PrivateDevices, systemd copies the pseudo-terminals into that unit's own /dev.
mkdir dev/pts
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx

if [ ! -d old-root ]; then
  mkdir old-root
  # Start none of the machine's own services. Container images have a policy-rc.d that forbids restarts.
  rm -rf etc/systemd/system/* lib/systemd/system/*.wants etc/rc?.d/* etc/rc.local etc/fstab
  rm -f usr/sbin/policy-rc.d var/lib/man-db/auto-update
  tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
  mkdir etc/systemd/system/sysinit.target.wants
  ln -s /lib/systemd/system/systemd-journald.service etc/systemd/system/sysinit.target.wants
fi
pivot_root . old-root
umount --lazy /old-root
exec unshare --cgroup sh -ec 'mount -t cgroup2 cgroup2 /sys/fs/cgroup
  echo booting
  exec setpriv --bounding-set -sys_time,-sys_module env -i container=test /lib/systemd/systemd --unit=multi-user.target'
