import { quotedWord } from '../../base/shell-word.js'

/**
 * VMs of Vagrant that are ready for `init` and `join`: packages, kernel settings, Node.js and this package. Each VM has two links; the one
 * with the default route has the same address in every VM, so kubelets and API servers are told the other.
 */
export interface VagrantOptions {
  readonly controlPlanes: number
  readonly workers: number
  readonly box: string
  /** The first three numbers of the private network: "192.168.56". */
  readonly network: string
  readonly cpus: number
  readonly memoryMiB: number
  /** "v22.1.0" */
  readonly nodeVersion: string
  /** What npm installs: "quorate@0.1.0", or a file beside the Vagrantfile. */
  readonly packageSpec: string
}

export interface VagrantMachine {
  readonly name: string
  readonly address: string
}

const firstHost = 11
const firstWorker = 101
export const virtualIpHost = 10

export function machinesOf({ controlPlanes, workers, network }: VagrantOptions): {
  controlPlanes: VagrantMachine[]
  workers: VagrantMachine[]
} {
  const of = (count: number, name: string, first: number) =>
    Array.from({ length: count }, (_, at) => ({ name: `${name}-${at + 1}`, address: `${network}.${first + at}` }))
  return { controlPlanes: of(controlPlanes, 'cp', firstHost), workers: of(workers, 'worker', firstWorker) }
}

export function vagrantfile(options: VagrantOptions): string {
  const { controlPlanes, workers } = machinesOf(options)
  const lines = [...controlPlanes, ...workers].map(({ name, address }) => `  '${name}' => '${address}',`)
  return `# Written by "quorate provider vagrant": VMs that are ready for "quorate init" and "quorate join".
MACHINES = {
${lines.join('\n')}
}.freeze

Vagrant.configure('2') do |config|
  config.vm.box = '${options.box}'

  %w[virtualbox libvirt vmware_desktop].each do |name|
    config.vm.provider name do |provider|
      provider.cpus = ${options.cpus}
      provider.memory = ${options.memoryMiB}
    end
  end

  MACHINES.each do |name, address|
    config.vm.define name do |machine|
      machine.vm.hostname = name
      machine.vm.network 'private_network', ip: address
      machine.vm.provision 'shell', path: 'provision.sh', args: [address]
    end
  end
end
`
}

/** Safe to run again. $1: the address by which the others reach this machine. */
export function provisionScript({ nodeVersion, packageSpec }: Pick<VagrantOptions, 'nodeVersion' | 'packageSpec'>): string {
  const isBeside = packageSpec.endsWith('.tgz') && !packageSpec.startsWith('/')
  const spec = isBeside ? `/vagrant/${packageSpec.replace(/^\.\//, '')}` : packageSpec
  return `#!/bin/bash
# Written by "quorate provider vagrant": makes a Debian or Ubuntu machine ready for "quorate init" and "quorate join".
set -euo pipefail
address=$1
export DEBIAN_FRONTEND=noninteractive

apt-get update -qq
apt-get install -y -qq containerd containernetworking-plugins nftables conntrack iptables iproute2 curl xz-utils
apt-get install -y -qq etcd-server etcd-client || apt-get install -y -qq etcd
# Members of etcd are the kubelet's to run.
systemctl disable --now etcd 2>/dev/null || true
systemctl enable --now containerd

swapoff -a
sed -i '/\\sswap\\s/d' /etc/fstab
printf 'br_netfilter\\noverlay\\n' > /etc/modules-load.d/kubernetes.conf
modprobe -a br_netfilter overlay || true
echo 'net.ipv4.ip_forward = 1' > /etc/sysctl.d/99-kubernetes.conf
sysctl -q --system

if [ "$(node --version 2>/dev/null)" != ${nodeVersion} ]; then
  case $(uname -m) in x86_64) arch=x64 ;; aarch64) arch=arm64 ;; *) echo "no Node.js for $(uname -m)" >&2; exit 1 ;; esac
  file=node-${nodeVersion}-linux-$arch.tar.xz
  cd /tmp
  curl -fsSLO "https://nodejs.org/dist/${nodeVersion}/$file"
  curl -fsSL https://nodejs.org/dist/${nodeVersion}/SHASUMS256.txt | grep " $file\\$" | sha256sum --check --quiet
  tar -xJf "$file" -C /usr/local --strip-components=1
  rm "$file"
fi
npm install -g --no-fund --no-audit ${quotedWord(spec)}

# The default route leads to an address that every machine has.
echo "KUBELET_EXTRA_ARGS=--node-ip=$address" > /etc/default/kubelet
`
}

/** The commands that make a cluster of them. */
export function vagrantSteps(options: VagrantOptions): string {
  const { controlPlanes, workers } = machinesOf(options)
  const [first, ...others] = controlPlanes
  const shared = others.length > 0 ? ` --virtual-ip ${options.network}.${virtualIpHost} --upload-certs` : ''
  const join = ({ name, address }: VagrantMachine, words: string) =>
    `  vagrant ssh ${name} -c 'sudo quorate join ...${words.replace('ADDRESS', address)}'`
  return [
    'vagrant up',
    `vagrant ssh ${first?.name ?? ''} -c 'sudo quorate init --apiserver-advertise-address ${first?.address ?? ''} --pod-network-cidr 10.244.0.0/16${shared}'`,
    '',
    'It prints the commands by which the others join:',
    ...others.map((machine) => join(machine, ' --control-plane --certificate-key ... --apiserver-advertise-address ADDRESS')),
    ...workers.map((machine) => join(machine, '')),
  ].join('\n')
}
