/** Checks resource limits in the kernel's own files, on a node with each cgroup driver. */
import assert from 'node:assert/strict'
import { Api, testImage } from '../api.js'
import { assertFiles, cgroupsOf, mebibytes, processIn } from '../cgroups.js'
import type { Guest } from '../guest.js'
import { limits } from './service.js'

export async function checkLimits(controlPlane: Guest, worker: Guest): Promise<void> {
  const api = await Api.connect(controlPlane)
  const check = async (guest: Guest, pod: string, cgroupName: RegExp) => {
    const cgroup = await assertLimits(api, guest, pod)
    assert.match(cgroup, cgroupName)
    await assertProtections(guest, cgroup)
    await Promise.all([assertOomKill(api, guest.name), assertPodLevelLimits(api, guest), assertResize(api, guest, pod)])
  }
  await Promise.all([check(controlPlane, 'client', /\/kubepods\.slice\/.*\.scope$/), check(worker, 'web', /\/kubepods\/pod/)])
}

/** Checks a pod that has `limits`, and returns the cgroup of its container. */
export async function assertLimits(api: Api, guest: Guest, name: string): Promise<string> {
  const { container, pod } = await cgroupsOf(guest, await api.pod(name))
  const expected = { 'cpu.max': '50000 100000', 'memory.max': mebibytes(64) }
  await assertFiles(guest, container, { ...expected, 'memory.swap.max': '0', 'memory.oom.group': '1' })
  await assertFiles(guest, pod, expected)
  return container
}

/** The guest has enough swap for this container, so it is killed only if it may not swap. */
export async function assertOomKill(api: Api, node: string, image = testImage): Promise<void> {
  const name = `hungry-${node}`
  // containerd starts to watch for OOM kills after the container has started, so the process waits for the test.
  const command = ['sh', '-c', 'mkfifo /tmp/go; cat /tmp/go; exec dd if=/dev/zero of=/dev/null bs=200M count=1']
  await api.createPod(name, node, { image, command, resources: { limits } }, { restartPolicy: 'Never' })
  await api.untilPod(name)
  // The kill can also hit this command.
  await api.exec(name, 'sh', '-c', 'echo > /tmp/go').catch((error: Error) => assert.match(error.message, /137/))
  const { status } = await api.untilPod(name, (pod) => pod.status?.phase !== 'Running')
  assert.equal(status?.containerStatuses?.[0]?.state?.terminated?.reason, 'OOMKilled')
}

async function assertProtections(guest: Guest, guaranteedContainer: string): Promise<void> {
  await assertFiles(guest, await processIn(guest, guaranteedContainer), {
    oom_score_adj: '-997',
    'attr/apparmor/current': 'cri-containerd.apparmor.d (enforce)',
  })
  await assertFiles(guest, await processIn(guest, '/sys/fs/cgroup/system.slice/kubelet.service'), { oom_score_adj: '-999' })
}

async function assertPodLevelLimits(api: Api, guest: Guest): Promise<void> {
  const name = `pod-level-${guest.name}`
  await api.createPod(name, guest.name, {}, { resources: { requests: { cpu: '10m' }, limits: { cpu: '700m', memory: '80Mi' } } })
  const { pod } = await cgroupsOf(guest, await api.untilPod(name))
  await assertFiles(guest, pod, { 'cpu.max': '70000 100000', 'memory.max': mebibytes(80) })
}

async function assertResize(api: Api, guest: Guest, name: string): Promise<void> {
  const before = await cgroupsOf(guest, await api.pod(name))
  const wanted = { cpu: '300m', memory: '96Mi' }
  const patch = { spec: { containers: [{ name: 'main', resources: { requests: wanted, limits: wanted } }] } }
  await api.kubectl(['patch', 'pod', name, '--subresource=resize', '-p', JSON.stringify(patch)])
  await api.untilPod(name, ({ status }) => {
    const applied = status?.containerStatuses?.[0]?.resources?.limits
    return applied?.cpu === wanted.cpu && applied.memory === wanted.memory
  })
  // A reload rewrites the files of systemd's units, and so undoes any change that bypassed systemd.
  await guest.shell('systemctl daemon-reload')
  for (const cgroup of Object.values(before)) await assertFiles(guest, cgroup, { 'cpu.max': '30000 100000', 'memory.max': mebibytes(96) })
}
