/** The mounts that the boot scripts of container hosts and of a lab's hosts share. They run in a POSIX shell, also in a user namespace. */

/** A shell function that makes the kernel settings that no namespace covers read-only in $1/proc. */
export const protectKernelFunction = `protect_kernel() {
  for each in "$1"/proc/sys/* "$1/proc/bus" "$1/proc/fs" "$1/proc/irq" "$1/proc/sysrq-trigger"; do
    [ -e "$each" ] && [ "$each" != "$1/proc/sys/net" ] || continue
    mount -n --bind "$each" "$each"
    mount -n -o remount,bind,ro "$each"
  done
}`

/** A shell function that mounts the file or directory $1, with the file systems under it, on $2. $3 is `ro` or `rw`. */
export const bindFunction = `make_read_only() {
  points=$(findmnt --raw --noheadings --output TARGET --submounts --mountpoint "$1") || return
  printf '%s\\n' "$points" | {
    failed=0
    # The printf that is built into dash does not decode the escapes of findmnt.
    while read -r escaped; do
      point=$(env printf %b "$escaped")
      # Nothing can write to a file system that another one hides.
      if [ "\${2:-}" = visible ] && [ ! -e "$point" ]; then continue; fi
      mount -n -o remount,bind,ro "$point" || failed=1
    done
    [ $failed = 0 ]
  }
}
bind_path() {
  if [ -d "$1" ]; then mkdir -p "$2"; elif [ ! -e "$2" ]; then mkdir -p "$(dirname "$2")"; : > "$2"; fi
  mount -n --rbind "$1" "$2"
  if [ "$3" = rw ] || make_read_only "$2"; then return; fi
  # Some file systems under a source reject even root. They are left out, so that none stays writable.
  umount -n -l "$2"
  if ! mount -n --bind "$1" "$2"; then
    # A user namespace cannot separate a directory from the mounts under it.
    mount -n --rbind "$1" "$2"
    if ! make_read_only "$2" visible; then
      echo "cannot make every file system under $2 read-only" >&2
      exit 1
    fi
  fi
  mount -n -o remount,bind,ro "$2"
}`
