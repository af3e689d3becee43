/** The configuration files for kernel modules, sysctls and swap, which a user edits while preparing a host. */
import type { ImageFile } from '../../../images/tar.js'

/** It takes the place of systemd's unit, which a host masks. */
const modulesUnit = `[Unit]
Description=Check the kernel modules in /etc/modules-load.d
DefaultDependencies=no

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'grep -hso "^[[:alnum:]_-]*" /etc/modules-load.d/*.conf | xargs -r /usr/local/sbin/modprobe -a'
`

/** The paths are relative to the host's root. */
export const kernelSettingFiles: readonly ImageFile[] = [
  { path: 'etc/modules-load.d/' },
  { path: 'etc/systemd/system/systemd-modules-load.service', content: modulesUnit },
]

/**
 * Comments out the distribution's sysctls that a host cannot set, so that `sysctl --system` reports only the user's own errors. It keeps
 * the keys with wildcards or slashes, which name network interfaces. It needs `isMountedFunction`.
 */
export const kernelSettingsScript = String.raw`[ -e /etc/fstab ] || echo '# This host has no disks or swap of its own.' > /etc/fstab
for file in /etc/sysctl.conf /etc/sysctl.d/*.conf /usr/lib/sysctl.d/*.conf; do
  [ -f "$file" ] && [ -w "$file" ] && ! is_mounted "$file" || continue
  for key in $(sed -nE 's/^\s*-?([[:alnum:]_.-]+)\s*=.*/\1/p' "$file"); do
    [ -w "/proc/sys/$(echo "$key" | tr . /)" ] ||
      sed -Ei --follow-symlinks "s/^\s*-?$key\s*=/# Only the outer machine can set this: &/" "$file"
  done
done`
