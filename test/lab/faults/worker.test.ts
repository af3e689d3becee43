/**
 * The faults of a node's kubelet, container runtime and resources. The hosts share this machine's kernel, so the cases marked "emulated"
 * change only what one host sees: its /proc files, its `date` program, or a small tmpfs.
 */
import { expect, it, vi } from 'vitest'
import { sh } from '../../../src/base/shell-word.js'
import type { DrillContext, Drill, Fault } from '../../../src/drills/drill.js'
import { editFile, restoreFiles, saveFile, writeFile } from '../../../src/drills/hosts/host-files.js'
import { courier, customs } from '../../../src/drills/hosts/worker/connection.js'
import { barcodes, dispatch, packing, parcels, scales } from '../../../src/drills/hosts/worker/kubelet.js'
import { forklift, pallets } from '../../../src/drills/hosts/worker/runtime.js'
import {
  containerdConfig,
  kubeletConfig,
  kubeletDropIns,
  kubeletFlags,
  kubeletKubeconfig,
  restart,
  type WorkerFault,
  workerFault,
} from '../../../src/drills/hosts/worker/worker-fault.js'
import { describeLab, type FaultCase, isUpstream, soon, symptomsOf, testFaults } from './matrix.js'

const packagedUnit = '/usr/lib/systemd/system/kubelet.service'
const unitFiles = ['/etc/systemd/system/kubelet.service', packagedUnit]
const unitFile = isUpstream ? packagedUnit : '/etc/systemd/system/kubelet.service'
const dropIn = `${unitFile}.d/10-kubeadm.conf`
/** This file overrides the same variable in a drop-in. */
const extraArgs = '/etc/default/kubelet'
const onWorker =
  (script: string): FaultCase['repair'] =>
  (_, context) =>
    context.cluster.node('worker-1').shell(script)
const restoring =
  (services: string): FaultCase['repair'] =>
  async (_, context) => {
    await restoreFiles(context)
    await context.cluster.node('worker-1').shell(restart(services))
  }

function edited(path: string, from: string | RegExp, to: string, more: Partial<WorkerFault> & { service?: string } = {}): Fault {
  return workerFault({
    ...more,
    async damage(context, node) {
      await editFile(context, node, path, (text) => text.replace(from, to))
      return restart(more.service ?? 'kubelet')
    },
  })
}

/** Runs a script that changes or creates the listed files. */
function scripted(paths: readonly string[], script: string, more: Partial<WorkerFault> = {}): Fault {
  return workerFault({
    ...more,
    async damage(context, node) {
      for (const path of paths) await saveFile(context, node, path)
      return script
    },
  })
}

/** The fault lasts while the shell condition holds on the worker. */
const during = (condition: string): Partial<WorkerFault> => ({
  symptoms: async ({ cluster }, node) => ((await cluster.node(node).shell(`if ${condition}; then echo yes; fi`)) ? [condition] : []),
})

const servesConfig = (text: string): Partial<WorkerFault> => ({
  async symptoms({ client }, node) {
    const { body } = await client.raw({ method: 'GET', path: `/api/v1/nodes/${node}/proxy/configz` })
    return new TextDecoder().decode(body).includes(text) ? [`the kubelet uses ${text}`] : []
  },
})

/** Quorate's kubelet tolerates swap and follows the runtime's cgroup driver. This stand-in looks like Kubernetes 1.30, which does not. */
async function installOldKubelet(context: DrillContext, node: string): Promise<void> {
  const [, command, flags] = /^ExecStart=(.*[ /]kubelet) (.*)$/m.exec(await context.cluster.node(node).shell(sh`cat ${dropIn}`)) ?? []
  const script = `#!/bin/sh
[ "$1" != --version ] || { echo Kubernetes v1.30.0; exit; }
[ "$(wc -l < /proc/swaps)" = 1 ] || {
  echo 'E0101 00:00:00.000000 1 run.go:74] "command failed" err="failed to run Kubelet: running with swap on is not supported, please disable swap!"'
  sleep 0.2; exit 1
}
exec ${command} "$@"\n`
  await writeFile(context, node, '/usr/local/bin/kubelet', script)
  await context.cluster.node(node).shell('chmod +x /usr/local/bin/kubelet')
  await editFile(context, node, dropIn, (text) => text.replace(/^ExecStart=.+$/m, () => `ExecStart=/usr/local/bin/kubelet ${flags}`))
}

const smallPodLogs = (options: string) => `mount -t tmpfs -o ${options} tmpfs /var/log/pods`
const unmountPodLogs = { cleanUp: 'umount -l /var/log/pods' }

const drills: readonly (readonly [Drill, RegExp])[] = [
  [dispatch, /^the kubelet service on worker-1 is stopped and disabled$/],
  [parcels, /ExecStart in \S+20-paths.conf runs \/opt\/bin\/(node|kubelet), which does not exist/],
  [barcodes, /unknown flag --network-plugin in \/var\/lib\/kubelet\/kubeadm-flags.env on worker-1/],
  [packing, /clientCAFile in \S+config.yaml on worker-1 is \S+cluster-ca.crt, which does not exist/],
  [scales, /config.yaml on worker-1 is not valid YAML: line \d+/],
  [courier, /kubelet.conf on worker-1 is https:\S+:6433, but the API server is at https:\S+:6443/],
  [customs, /firewall on worker-1 drops connections to the API server .* inet hardening output \(tcp dport 6443 drop/],
  [forklift, /^the containerd service on worker-1 is stopped and disabled$/],
  [pallets, /disabled_plugins in \/etc\/containerd\/config.toml on worker-1 turns off the CRI plugin/],
]

const poweredOff: Fault = { ...scripted([], ''), inject: async ({ cluster }) => void (await cluster.kill('worker-1')) }

const services: readonly FaultCase[] = [
  { name: 'host without power', sampleOf: 'machines', fault: poweredOff, cause: /^host worker-1 is powered off$/ },
  {
    name: 'stopped kubelet',
    sampleOf: 'kubelet-service',
    fault: scripted([], 'systemctl stop kubelet'),
    cause: /^the kubelet service on worker-1 is stopped$/,
  },
  {
    name: 'masked kubelet',
    // systemd masks only a unit whose file is outside /etc, as that of a package is.
    fault: scripted(
      unitFiles,
      `[ ${unitFile} = ${packagedUnit} ] || mv ${unitFile} ${packagedUnit}; systemctl daemon-reload; systemctl mask --now kubelet`,
    ),
    cause: /kubelet service on worker-1 is masked/,
  },
  {
    name: 'missing unit',
    fault: scripted(unitFiles, `systemctl stop kubelet; rm -f ${unitFiles.join(' ')}; systemctl daemon-reload`),
    cause: /the unit file kubelet.service is missing/,
    repair: restoring('kubelet'),
  },
  {
    name: 'unknown flag in a drop-in',
    fault: scripted(
      [kubeletDropIns, extraArgs],
      `rm -f ${extraArgs}; mkdir -p ${kubeletDropIns}; printf '[Service]\\nEnvironment="KUBELET_EXTRA_ARGS=--v=2 --max-pod 50"\\n' > ${kubeletDropIns}/30-extra.conf; ${restart('kubelet')}`,
    ),
    cause: /unknown flag --max-pod in \S+30-extra.conf on worker-1/,
  },
  {
    name: 'drop-in fixed without a daemon-reload',
    fault: scripted(
      [kubeletDropIns, extraArgs],
      `rm -f ${extraArgs}; mkdir -p ${kubeletDropIns}; cd ${kubeletDropIns}; printf '[Service]\\nEnvironment=KUBELET_EXTRA_ARGS=--max-pod=50\\n' > 30-extra.conf; ${restart('kubelet')}; sed -i s/max-pod/max-pods/ 30-extra.conf`,
    ),
    cause: /30-extra.conf or another of its unit files changed without a daemon-reload/,
  },
  {
    name: 'port in use',
    fault: scripted([], `systemctl stop kubelet; systemd-run --collect --unit exporter busybox httpd -f -p 10250; ${restart('kubelet')}`, {
      cleanUp: 'systemctl stop exporter',
    }),
    cause: /port 10250 on worker-1 is in use by busybox \(exporter.service\)/,
  },
  {
    name: 'an error that no rule knows',
    fault: edited(kubeletFlags, '="', '="--root-dir=/etc/hostname/kubelet '),
    cause: /^the kubelet on worker-1 fails to start: .*\/etc\/hostname\/kubelet/,
    repair: restoring('kubelet'),
  },
]

const settings: readonly FaultCase[] = [
  {
    name: 'missing config.yaml',
    fault: scripted([kubeletConfig], `rm ${kubeletConfig}; ${restart('kubelet')}`),
    cause: /config.yaml on worker-1 does not exist/,
  },
  {
    name: 'invalid config.yaml',
    fault: edited(kubeletConfig, 'mode: Webhook', 'mode: Webhok'),
    cause: /config.yaml on worker-1 is invalid: .*authorization.mode/,
  },
  {
    name: 'wrong --config path',
    fault: edited(dropIn, 'config.yaml', 'config.yml'),
    cause: /--config in \S+10-kubeadm.conf on worker-1 is \S+config.yml, which/,
  },
  {
    name: 'wrong staticPodPath',
    fault: {
      isClusterWide: true,
      async inject(context) {
        await editFile(context, 'cp-1', kubeletConfig, (text) => text.replace('kubernetes/manifests', 'kubernetes/manifest'))
        await context.cluster.node('cp-1').shell(restart('kubelet'))
      },
      faults: async ({ cluster }) =>
        [await cluster.node('cp-1').shell(`grep 'kubernetes/manifest$' ${kubeletConfig} || true`)].filter(Boolean),
      undo: restoreFiles,
    },
    cause: /staticPodPath in \S+config.yaml on cp-1 is \/etc\/kubernetes\/manifest, so/,
  },
  {
    name: 'wrong clusterDNS',
    fault: edited(kubeletConfig, '10.96.0.10', '10.96.0.53', servesConfig('10.96.0.53')),
    cause: /clusterDNS .*worker-1 is 10.96.0.53/,
  },
  {
    name: 'wrong clusterDomain',
    fault: edited(kubeletConfig, 'cluster.local', 'shop.local', servesConfig('shop.local')),
    cause: /clusterDomain .*worker-1 is shop.local/,
  },
  {
    name: 'wrong --hostname-override',
    sampleOf: 'kubelet-settings',
    fault: edited(kubeletFlags, '="', '="--hostname-override=worker-7 '),
    cause: /--hostname-override in \S+ on worker-1 is worker-7, but/,
  },
  {
    name: 'changed hostname',
    fault: scripted(['/etc/hostname'], `hostname shop-7; hostname > /etc/hostname; ${restart('kubelet')}`, {
      cleanUp: 'hostname worker-1',
    }),
    cause: /the hostname of worker-1 is shop-7, but/,
  },
]

const connections: readonly FaultCase[] = [
  {
    name: 'missing kubelet.conf',
    fault: scripted([kubeletKubeconfig], `rm ${kubeletKubeconfig}; ${restart('kubelet')}`),
    cause: /kubelet.conf on worker-1 does not exist/,
  },
  {
    name: 'wrong server address',
    sampleOf: 'kubelet-connection',
    fault: edited(kubeletKubeconfig, /https:\/\/[\d.]+/, 'https://127.0.0.1'),
    cause: /is https:\/\/127.0.0.1:6443, but the API server is at https:\/\/10\./,
  },
  {
    name: 'wrong entry in /etc/hosts',
    fault: scripted(
      [kubeletKubeconfig, '/etc/hosts'],
      `sed -i -E 's#https://[0-9.]+#https://cp-1#' ${kubeletKubeconfig}; sed -i 's/^10.89.0.11 /127.0.0.9 /' /etc/hosts; ${restart('kubelet')}`,
    ),
    cause: /\/etc\/hosts on worker-1 maps cp-1, the name of the API server, to 127.0.0.9 instead of 10.89.0.11/,
  },
  {
    name: 'a firewall that drops the replies of the API server',
    fault: scripted([], `iptables -I INPUT -p tcp --sport 6443 -j DROP; ${restart('kubelet')}`, {
      cleanUp: 'iptables -D INPUT -p tcp --sport 6443 -j DROP',
    }),
    cause: /firewall on worker-1 drops the replies to connections to the API server .*--sport 6443 -j DROP/,
  },
  {
    name: 'a --node-ip that the host has lost',
    sampleOf: 'host-address',
    fault: scripted(
      ['/var/lib/kubelet/kubeadm-flags.env'],
      `sed -i 's/ARGS="/&--node-ip=10.89.0.98 /' /var/lib/kubelet/kubeadm-flags.env; ${restart('kubelet')}`,
      during('grep -q 10.89.0.98 /var/lib/kubelet/kubeadm-flags.env'),
    ),
    cause: /^worker-1 .* the IP address 10.89.0.98, which the kubelet's --node-ip/,
  },
  {
    name: 'iptables rule',
    fault: scripted([], `iptables -A OUTPUT -p tcp --dport 6443 -j REJECT; ${restart('kubelet')}`, {
      cleanUp: 'iptables -D OUTPUT -p tcp --dport 6443 -j REJECT',
    }),
    cause: /firewall on worker-1 drops connections to the API server .*--dport 6443 -j REJECT/,
  },
]

const runtimes: readonly FaultCase[] = [
  {
    name: 'broken config.toml',
    sampleOf: 'container-runtime',
    fault: edited(containerdConfig, '[grpc]', '[grpc', { service: 'containerd' }),
    cause: /containerd on worker-1 fails to start with \/etc\/containerd\/config.toml: .*TOML/,
    repair: restoring('containerd'),
  },
  {
    name: 'wrong runtime endpoint',
    fault: edited(kubeletConfig, 'containerd.sock', 'cri.sock'),
    cause: /containerRuntimeEndpoint in \S+config.yaml on worker-1 is \S+cri.sock, where no container runtime listens/,
  },
  {
    name: 'cgroup driver mismatch (emulated)',
    fault: workerFault({
      ...during(`grep -q 'cgroupDriver: cgroupfs' ${kubeletConfig}`),
      // containerd is not restarted, so that the running pods keep their cgroups.
      async damage(context, node) {
        const runc = '[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc'
        await installOldKubelet(context, node)
        await editFile(
          context,
          node,
          containerdConfig,
          (text) => `${text}\n${runc}]\nruntime_type = "io.containerd.runc.v2"\n${runc}.options]\nSystemdCgroup = true\n`,
        )
        await editFile(context, node, kubeletConfig, (text) => text.replace('cgroupDriver: systemd', 'cgroupDriver: cgroupfs'))
        return restart('kubelet')
      },
    }),
    cause: /the kubelet uses cgroupfs, but SystemdCgroup in \/etc\/containerd\/config.toml is true/,
  },
]

const shortages: readonly FaultCase[] = [
  {
    name: 'full disk (emulated)',
    sampleOf: 'host-disk',
    fault: scripted([], `${smallPodLogs('size=1m')}; head -c 2M /dev/zero > /var/log/pods/old.log || true`, {
      ...unmountPodLogs,
      ...during('[ -e /var/log/pods/old.log ]'),
    }),
    cause: /^the disk of \/var\/log\/pods on worker-1 is full$/,
    repair: onWorker('rm /var/log/pods/old.log'),
  },
  {
    name: 'no inodes (emulated)',
    fault: scripted([], `${smallPodLogs('size=1m,nr_inodes=100')}; cd /var/log/pods; touch $(seq 100) || true`, {
      ...unmountPodLogs,
      ...during('[ -e /var/log/pods/1 ]'),
    }),
    cause: /\/var\/log\/pods on worker-1 is out of inodes/,
    repair: onWorker('cd /var/log/pods; rm -f $(seq 100)'),
  },
  {
    name: 'low memory (emulated)',
    sampleOf: 'host-memory',
    fault: scripted(
      [],
      "sed 's/^MemAvailable.*/MemAvailable: 51200 kB/' /proc/meminfo > /run/meminfo; mount --bind /run/meminfo /proc/meminfo",
      {
        cleanUp: 'umount -l /proc/meminfo',
        ...during("grep -q 'MemAvailable: 51200' /proc/meminfo"),
      },
    ),
    cause: /^worker-1 is low on memory/,
    repair: onWorker(`umount -l /proc/meminfo; ${restart('kubelet')}`),
  },
  {
    name: 'eviction threshold above the capacity',
    fault: edited(kubeletConfig, 'nodefs.available: 500Mi', 'nodefs.available: 99.9%', servesConfig('99.9%')),
    cause: /evictionHard in \S+config.yaml on worker-1 sets nodefs.available to 99.9%/,
  },
  {
    name: 'swap (emulated)',
    fault: workerFault({
      async damage(context, node) {
        await installOldKubelet(context, node)
        return `{ cat /proc/swaps; echo '/swap.img file 1048572 0 -2'; } > /run/swaps; mount --bind /run/swaps /proc/swaps; ${restart('kubelet')}`
      },
      cleanUp: 'grep -q swap.img /proc/swaps && umount -l /proc/swaps',
    }),
    cause: /swap is on at worker-1 \(\/swap.img\).*failSwapOn/,
    // The advised swapoff would act on the shared kernel.
    repair: onWorker(`umount -l /proc/swaps; ${restart('kubelet')}`),
  },
  {
    name: 'clock skew (emulated)',
    sampleOf: 'host-clock',
    fault: scripted(
      ['/usr/local/bin/date'],
      `cd /usr/local/bin; printf '#!/bin/sh\\nexec /usr/bin/date -d "3 hours ago" "$@"\\n' > date; chmod +x date`,
      during('[ -e /usr/local/bin/date ]'),
    ),
    cause: /^the clock of worker-1 is \w+ behind/,
    repair: (_, context) => restoreFiles(context),
  },
]

describeLab('faults of a worker', ['--control-planes=1', '--workers=1'], (lab) => {
  testFaults(
    lab,
    drills.map(([drill, cause]) => ({ name: `drill ${drill.id}`, fault: drill, cause })),
  )
  testFaults(lab, [...services, ...settings, ...connections, ...runtimes, ...shortages])

  it.each(drills.map(([drill]) => drill))('the solution of $id works as printed', async (drill) => {
    const context = await lab().inject(drill)
    expect(await symptomsOf(drill, context)).not.toEqual([])
    for (const step of drill.solution.mend) await lab().paste(step)
    await vi.waitFor(async () => expect(await symptomsOf(drill, context)).toEqual([]), soon)
  })

  it.each([
    ['dispatch', dispatch, 'systemctl start kubelet', 'worker-1 would not work after a reboot'],
    [
      'packing',
      packing,
      `sed -i -e /clientCAFile/d -e 's/enabled: false/enabled: true/' -e 's/mode: Webhook/mode: AlwaysAllow/' ${kubeletConfig}; ${restart('kubelet')}`,
      'worker-1 lets anonymous clients list its pods',
    ],
  ])('a shortcut does not pass %s', async (_, drill, shortcut, symptom) => {
    const context = await lab().inject(drill)
    await context.cluster.node('worker-1').shell(shortcut)
    await vi.waitFor(async () => expect(await symptomsOf(drill, context)).toContain(symptom), soon)
  })

  it.each([
    ['pause', 'host worker-1 is paused'],
    ['partition', 'host worker-1 is partitioned from the other hosts'],
  ])('quorate %s is reported as one cause', async (verb, cause) => {
    await lab().paste(`quorate ${verb} worker-1`)
    const { causes } = await lab().diagnosis()
    await lab().paste(causes.find((each) => each.cause === cause)?.commands[0] ?? 'quorate resume worker-1; quorate heal')
    expect(causes.filter(({ isRisk }) => !isRisk).map((each) => each.cause)).toEqual([cause])
    await vi.waitFor(async () => expect((await lab().diagnosis()).verdict).toBe('healthy'), soon)
  })
})
