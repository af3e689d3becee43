/** A lab with `--control-plane services`: its commands, its drills, and the faults of its units. */
import { expect, it, vi } from 'vitest'
import { sh } from '../../../src/base/shell-word.js'
import type { Fault } from '../../../src/drills/drill.js'
import { editFile } from '../../../src/drills/hosts/host-files.js'
import { kiosks, pickers, tills } from '../../../src/drills/hosts/services/drills.js'
import { restart } from '../../../src/drills/hosts/worker/worker-fault.js'
import type { ClusterStatus } from '../../../src/local/status/status.js'
import { describeLab, soon, testFaults, untilHealthy } from './matrix.js'

function inScheduler(from: string | RegExp, to: string, then = ''): Fault {
  const file = '/etc/systemd/system/kube-scheduler.service'
  return {
    ...pickers,
    async inject(context) {
      await editFile(context, 'cp-1', file, (text) => text.replace(from, to))
      await context.cluster.node('cp-1').shell(`${restart('kube-scheduler')}; ${then}`)
    },
  }
}

describeLab('control plane services', ['--control-planes=1', '--workers=1', '--control-plane=services'], (lab) => {
  const on = (node: string, script: string) => lab().paste(sh`quorate ssh ${node} -- ${script}`)
  const scheduler = async () => {
    const { components }: ClusterStatus = JSON.parse(await lab().quorate('status', '-o', 'json'))
    return components.find(({ name }) => name === 'kube-scheduler')
  }

  it('runs units instead of pods', async () => {
    expect(await on('cp-1', 'service kube-apiserver status')).toContain('active (running)')
    expect(await on('cp-1', 'sudo journalctl -u kube-apiserver')).toMatch(/kube-apiserver\[\d+\]: [IW]\d{4} /)
    expect(await on('worker-1', 'service kube-proxy status')).toContain('active (running)')
    const pods = () => lab().kubectl('get', 'pods', '-n', 'kube-system', '-o', 'name')
    await vi.waitFor(async () => expect(await pods()).not.toMatch(/pod\/kube-/), soon)
  })

  it('kills, stops and starts a unit, and reports its state and its log', async () => {
    expect(await lab().quorate('kill', 'kube-scheduler/cp-1')).toContain('systemd will restart it')
    await vi.waitFor(async () => expect(await scheduler()).toMatchObject({ state: 'Running', ready: true, restarts: 1 }), soon)
    await lab().quorate('stop', 'kube-scheduler/cp-1')
    expect(await scheduler()).toMatchObject({ state: 'Stopped', ready: false })
    await lab().quorate('start', 'kube-scheduler/cp-1')
    expect(await lab().quorate('logs', 'kube-scheduler/cp-1')).toContain('status=9/KILL')
  })

  it('says why a drill for static pods does not apply', async () => {
    expect((await lab().tryQuorate('drill', 'start', 'sorting')).stderr).toContain('to run as pods, not as services')
  })

  testFaults(lab, [
    {
      name: pickers.id,
      sampleOf: 'component-services',
      fault: pickers,
      cause: /^the kube-scheduler service on cp-1 is stopped and disabled$/,
    },
    { name: tills.id, fault: tills, cause: /kube-apiserver.service on cp-1 sets --client-ca-file=\S+ca.pem, but that file does not exist/ },
    { name: kiosks.id, fault: kiosks, cause: /kube-proxy service on worker-1 sets --config=\S+config.yaml, but that file does not exist/ },
    {
      name: 'unknown flag',
      fault: inScheduler('--leader-elect', '--leader-elct'),
      cause: /service on cp-1 sets the unknown flag --leader-elct/,
    },
    {
      name: 'wrong binary',
      fault: inScheduler('/usr/local/bin/', '/opt/bin/'),
      cause: /runs \/opt\/bin\/kube-scheduler, which does not exist/,
    },
    {
      name: 'unit fixed without a daemon-reload',
      fault: inScheduler('--leader-elect', '--leader-elct', 'sed -i s/elct/elect/ /etc/systemd/system/kube-scheduler.service'),
      cause: /changed without a daemon-reload/,
    },
  ])

  it('restores a snapshot, which also reboots the hosts', async () => {
    const file = `${lab().home}/services.db`
    await lab().quorate('etcd', 'snapshot', 'save', file, '-c', lab().name)
    await lab().kubectl('create', 'configmap', 'later')
    await lab().quorate('etcd', 'snapshot', 'restore', file, '--force', '-c', lab().name)
    expect(await lab().kubectl('get', 'configmap', 'later', '--ignore-not-found')).toBe('')
    await untilHealthy(lab())
  })

  it('gives a new control plane node the units, and removes it again', async () => {
    await lab().quorate('node', 'add', '--control-plane')
    expect(await on('cp-2', 'systemctl is-active kube-apiserver kube-proxy')).toBe('active\nactive\n')
    await lab().quorate('node', 'remove', 'cp-2')
    await untilHealthy(lab())
  })
})
