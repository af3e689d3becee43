import { spawnSync } from '../../base/node/child-process.js'

/** Returns whether systemd reports the service as running. It is false on a host without systemctl. */
export function isServiceActive(name: string): boolean {
  return spawnSync('systemctl', ['is-active', '--quiet', name], { stdio: 'ignore' }).status === 0
}
