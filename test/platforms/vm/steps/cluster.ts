/** Creates and removes the cluster of docs/hosts/single-control-plane.md. */
import assert from 'node:assert/strict'
import { isReady } from '../../../../src/api/conditions.js'
import { stepsOf } from '../../stock/guide.js'
import { Api } from '../api.js'
import type { Guest } from '../guest.js'
import { assertNoLeftovers, recordBaseline } from '../leftovers.js'
import { eventually } from '../waiting.js'
import { createService, reachService } from './service.js'

export async function init(controlPlane: Guest): Promise<void> {
  await recordBaseline(controlPlane)
  const [step] = stepsOf('hosts/single-control-plane.md', 'Creating the cluster')
  const output = await controlPlane.shell(`${step?.script} 2>&1 | tee /root/init.log`)
  assert.doesNotMatch(output, /WARNING CgroupDriver/)
  // Docker has set the policy of the FORWARD chain. Like a reader, the test runs the command in the warning.
  const advice = /WARNING ForwardPolicy.*?Run: (.*?ACCEPT)\./s.exec(output)?.[1]
  assert(advice, `init did not warn about Docker's firewall rules:\n${output}`)
  await controlPlane.shell(advice)
}

export async function join(controlPlane: Guest, worker: Guest): Promise<void> {
  await recordBaseline(worker)
  const command = /quorate join .*?sha256:\w+/s.exec(await controlPlane.read('/root/init.log'))?.[0]
  assert(command, 'init printed no join command')
  assert.match(await worker.shell(`${command} 2>&1`), /WARNING CgroupDriver/)
}

export async function serve(controlPlane: Guest, worker: Guest): Promise<void> {
  const api = await Api.connect(controlPlane)
  await createService(api, worker.name, controlPlane.name)
  await reachService(api)
  const port = await api.kubectl(['get', 'service/web', '-o', 'jsonpath={.spec.ports[0].nodePort}'])
  assert.equal(await eventually(() => worker.shell(`curl -fsS -m 30 http://${controlPlane.address}:${port}`)), 'hello\n')
  await untilSystemPodsReady(api)
  await assertNoRestarts(api)
}

export async function untilSystemPodsReady(api: Api): Promise<void> {
  await eventually(async () => {
    const unready = (await api.systemPods()).filter((pod) => !isReady(pod))
    assert.deepEqual(
      unready.map(({ metadata }) => metadata.name),
      [],
    )
  })
}

/** `expected` is the number of restarts that the step itself has caused. */
export async function assertNoRestarts(api: Api, expected = 0): Promise<void> {
  const containers = (await api.systemPods()).flatMap(({ status }) => status?.containerStatuses ?? [])
  const restarted = containers.filter(({ restartCount }) => restartCount > expected)
  assert.deepEqual(
    restarted.map(({ name, restartCount, lastState }) => ({ name, restartCount, lastState })),
    [],
  )
}

export async function reset(...guests: Guest[]): Promise<void> {
  await Promise.all(guests.map((guest) => guest.shell('quorate reset --force && rm -rf /etc/kubernetes/before-reset-*')))
  await Promise.all(guests.map(assertNoLeftovers))
}
