/**
 * Emulates an arm64 machine with qemu-user, in its own user, mount, network and PID namespaces. The binfmt_misc handler exists only in
 * that user namespace, which needs Linux 6.7 or later. An older kernel rejects the mount.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { must } from '../../support/programs.js'
import { emulator } from './debian-root.js'

export interface ArmMachine {
  /** Runs an arm64 program in /tmp, and returns its output. Rejects if it fails. */
  run(...command: string[]): Promise<string>
  /** Runs a program of the real machine, such as kubectl, in the network of the emulated one. */
  runNative(...command: string[]): Promise<string>
  /** Kills every process of the machine. */
  stop(): Promise<void>
}

/** The limit for one command. Emulation is slow, above all on a busy machine. */
export const timeoutMs = 1_200_000

const environment = ['PATH=/usr/bin', 'HOME=/tmp', 'KUBECONFIG=/tmp/kubeconfig', 'QUORATE_TIMEOUT_SCALE=20']

/** The shell is the first process of the PID namespace, so all others exit when its input closes. */
const boot = `
mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
printf %s "$3" > /proc/sys/fs/binfmt_misc/register
ip link set lo up
for each in dev proc sys; do mount --rbind /$each "$1/$each"; done
mount --bind "$2" "$1/tmp"
[ -e "$1/bin/sh" ] || chroot "$1" /usr/bin/busybox --install -s /usr/bin
echo ready
cat
exit
`

/** Starts a machine with the root file system `root`, in which `directory` is /tmp. */
export async function startMachine(root: string, directory: string): Promise<ArmMachine> {
  // The handler matches e_machine in the ELF header. Its flags preserve argv[0], and keep the emulator available after a chroot.
  const handler = `:arm64:M:18:\\xb7\\x00::${join(root, emulator)}:PF`
  const namespaces = ['--user', '--map-root-user', '--mount', '--net', '--pid', '--fork', '--mount-proc']
  const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' }
  const child = spawn('unshare', [...namespaces, 'sh', '-ec', boot, 'boot', root, directory, handler], { env })
  const closed = once(child, 'close')
  let errors = ''
  child.stderr.on('data', (chunk: Buffer) => (errors += chunk))
  const isReady = await Promise.race([once(child.stdout, 'data').then(() => true), closed.then(() => false)])
  if (!isReady) throw new Error(`cannot emulate arm64, which needs user namespaces and binfmt_misc on Linux 6.7 or later:\n${errors}`)

  const network = [`--target=${child.pid}`, '--user', '--preserve-credentials', '--net']
  const inside = [...network, '--mount', `--pid=/proc/${child.pid}/ns/pid_for_children`, 'env', '-i', ...environment]
  return {
    run: (...command) => must('nsenter', [...inside, 'unshare', `--root=${root}`, '--wd=/tmp', ...command], { timeoutMs }),
    runNative: (...command) => must('nsenter', [...network, ...command], { timeoutMs }),
    async stop() {
      child.stdin.end()
      await closed
    },
  }
}
