#!/usr/bin/env bash
# Simulates "capsize run ARGUMENTS" here and replays it in QEMU, in the current directory. It needs qemu-system-x86, busybox-static, cpio,
# and the files of a Debian kernel package below CAPSIZE_TEST_KERNEL.
set -euo pipefail
kernel=${CAPSIZE_TEST_KERNEL:-/}
home=root/home/someone-else
mkdir -p root/{bin,proc,sys,dev,tmp,mnt,go/bin,go/pkg/tool} $home

# The machine has neither a registry nor a module proxy, so it gets the cache.
GOCACHE=$(go env GOCACHE) XDG_CACHE_HOME=$PWD/$home/.cache capsize run "$@" --runtime simulation --out runs || [ $? = 6 ]
cp -RL runs/latest $home/run
cp -L "$(command -v capsize)" "$(command -v busybox)" root/bin
goroot=$(go env GOROOT)
cp "$goroot/bin/go" root/go/bin
cp "$goroot"/{VERSION,go.env} root/go
image=$(find "$kernel/boot" -name 'vmlinuz-*' | sort | tail -n 1)
find -L "$kernel"/{,usr/}lib/modules/"${image##*vmlinuz-}" -name 'overlay.ko*' -exec cp {} root \; 2>/dev/null || true

cat >root/init <<SCRIPT
#!/bin/busybox sh
/bin/busybox --install -s /bin
if [ "\$1" != moved ]; then # no process can leave the initial file system with pivot_root
	mount --bind / /mnt && cd /mnt && mount --move . / && exec chroot . /init moved
fi
mount -t proc proc /proc && mount -t sysfs sysfs /sys && mount -t devtmpfs dev /dev && insmod /overlay.ko*
export HOME=/${home#root/} PATH=/bin:/go/bin GOTOOLCHAIN=$(go env GOTOOLCHAIN) GOFLAGS='$(go env GOFLAGS)'
export CAPSIZE_TEST_BE_MAIN=$CAPSIZE_TEST_BE_MAIN # capsize is a test binary
cd && uname -r && capsize run run/repro.yaml --out runs
cmp run/history.jsonl runs/latest/history.jsonl && echo the histories are the same
poweroff -f
SCRIPT
chmod +x root/init
(cd root && find . | cpio --quiet -o -H newc) >initrd
qemu-system-x86_64 -cpu Haswell -smp 1 -m 4096 -display none -nic none -no-reboot -serial stdio -kernel "$image" -initrd initrd \
	-append 'console=ttyS0 quiet panic=-1 mitigations=off' </dev/null
