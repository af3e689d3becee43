/**
 * Builds the disk image of a Debian 13 server with Debian's own kernel. Guests have no outside network, so the image already has the
 * packages that the guides install. The guests run all other commands of the guides themselves.
 */
import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { preparation } from '../stock/guide.js'
import { stockRoot } from '../stock/roots.js'
import { Guest } from './guest.js'

const serverPackages = ['linux-image-amd64', 'openssh-server', 'libpam-systemd', 'dbus-user-session', 'apparmor', 'sudo', 'curl']
/** `--offline` labs and the guide to real pods need these. */
const localClusterPackages = ['uidmap', 'slirp4netns', 'busybox-static', 'docker.io', 'docker-cli']

export const ordinaryUser = 'dev'

const guideLines = preparation({ debian: '13', isControlPlane: true }).flatMap((script) => script.split('\n'))
const guideCommands = guideLines.filter((line) => line.startsWith('apt-get '))
const recipe = JSON.stringify({ guideCommands, serverPackages, localClusterPackages })

export function isImageCurrent(directory: string): boolean {
  const file = join(directory, 'recipe.json')
  return existsSync(file) && readFileSync(file, 'utf8') === recipe
}

/** Writes `disk.img`, `vmlinuz`, `initrd.img` and the SSH key `key` to the directory. */
export async function buildImage(directory: string): Promise<void> {
  install(directory)
  await bootOnce(directory)
  writeFileSync(join(directory, 'recipe.json'), recipe)
}

/** The first boot compiles the AppArmor profiles, which takes minutes under emulation. */
async function bootOnce(directory: string): Promise<void> {
  console.log('Booting the image once')
  const guest = new Guest({ name: 'first-boot', number: 10, memoryMiB: 1024, runsDocker: false }, directory, directory)
  await guest.createDisk()
  try {
    await guest.start()
    await guest.shell(`mkswap --file --size 512M /swapfile; echo '/swapfile none swap sw 0 0' >> /etc/fstab`)
    await guest.shutDown()
  } finally {
    await guest.cutPower()
  }
  execFileSync('qemu-img', ['commit', '-q', guest.file('qcow2')])
}

function install(directory: string): void {
  const root = stockRoot(directory, 'trixie')
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd: directory, stdio: ['ignore', 'ignore', 'inherit'] })
  const write = (path: string, text: string, mode = 0o644) => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text, { mode })
  }

  console.log('Installing the kernel and the packages')
  run('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', 'key')
  write('/root/.ssh/authorized_keys', readFileSync(join(directory, 'key.pub'), 'utf8'), 0o600)
  write('/run/systemd/resolve/stub-resolv.conf', readFileSync('/etc/resolv.conf', 'utf8'))
  write('/usr/sbin/policy-rc.d', '#!/bin/sh\nexit 101\n', 0o755)
  const script = `
    export DEBIAN_FRONTEND=noninteractive
    ${guideCommands.join('\n')}
    apt-get install -y --no-install-recommends ${[...serverPackages, ...localClusterPackages].join(' ')}
    apt-get clean
    useradd --create-home --shell /bin/bash ${ordinaryUser}
    install -D -o ${ordinaryUser} -m 600 /root/.ssh/authorized_keys /home/${ordinaryUser}/.ssh/authorized_keys
    systemctl enable systemd-networkd
    rm /usr/sbin/policy-rc.d /etc/hostname`
  run('unshare', '--mount', '--pid', '--kill-child', `--root=${root}`, '--mount-proc', 'sh', '-ec', script)

  write('/etc/fstab', '/dev/vda / ext4 errors=remount-ro 0 1\n')
  for (const file of ['vmlinuz', 'initrd.img']) copyFileSync(join(root, file), join(directory, file))
  run('mkfs.ext4', '-q', '-d', root, '-E', 'lazy_itable_init=0', 'disk.img', '16G')
  rmSync(root, { recursive: true })
}
