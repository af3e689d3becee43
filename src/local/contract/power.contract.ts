/** The contract of `kill`, `stop`, `start`, `pause` and `resume`, and of the logs that show their effects. */
import { afterEach, expect, it, onTestFinished } from 'vitest'
import type { Capabilities } from '../capabilities.js'
import { eventually, expectError, type Fixture, waitMs } from './fixture.contract.js'

export function powerTests(fixture: Fixture, capabilities: Capabilities): void {
  afterEach(() => fixture.untilHealthy(), waitMs)

  it('rejects an unknown target', async () => {
    for (const verb of ['kill', 'stop', 'start', 'pause', 'resume'] as const)
      for (const target of ['missing', `missing/${fixture.controlPlane}`, 'kube-scheduler/missing'])
        await expectError('TargetUnknown', () => fixture.cluster[verb](target))
  })

  componentPowerTests(fixture, capabilities)
  processPowerTests(fixture, capabilities)
  nodePowerTests(fixture, capabilities)
}

function componentPowerTests(fixture: Fixture, { hosts }: Capabilities): void {
  it('can only kill a static pod', async () => {
    for (const verb of ['stop', 'start', 'pause', 'resume'] as const)
      await expectError('BadUsage', () => fixture.cluster[verb](`kube-scheduler/${fixture.controlPlane}`))
  })

  it('kills a static pod, which restarts and continues a followed log', async () => {
    const { cluster, controlPlane } = fixture
    const target = `kube-scheduler/${controlPlane}`
    const restarts = async (): Promise<number> =>
      (await cluster.status()).components.find(({ name }) => name === 'kube-scheduler')?.restarts ?? NaN
    const before = await restarts()
    const oldLog = await fixture.logOf(target)
    await expectFollowed(fixture, target, async () => {
      expect(await cluster.kill(target)).toContain(`Killed ${target}`)
      return eventually(async () => {
        expect(await restarts()).toBeGreaterThan(before)
        const [firstLine = ''] = (await fixture.logOf(target)).split('\n')
        expect(oldLog).not.toContain(firstLine)
        return firstLine
      })
    })
  })

  if (hosts)
    it('stops, starts and kills a service, whose journal can be followed', async () => {
      const { cluster, worker } = fixture
      const target = `kubelet/${worker}`
      const pid = async (): Promise<number> => Number(await cluster.node(worker).shell('systemctl show kubelet -p MainPID --value'))
      await cluster.stop(target)
      expect(await pid()).toBe(0)
      await expectFollowed(fixture, target, async () => {
        await cluster.start(target)
        return `[${await pid()}]`
      })
      const killed = await pid()
      await cluster.kill(target)
      await eventually(async () => expect([0, killed]).not.toContain(await pid()))
      await expectError('BadUsage', () => cluster.pause(target))
    })
}

function processPowerTests(fixture: Fixture, { pauseProcesses }: Capabilities): void {
  it.each(['kill', 'stop'] as const)('loses the API after `%s` of a process only if that is in front of it', async (verb) => {
    const { cluster } = fixture
    await cluster[verb](cluster.apiProcess)
    await expectOff(fixture, cluster.apiProcess, cluster.isApiDirect)
    expect(await cluster.start(cluster.apiProcess)).toContain('Started')
    expect(await cluster.isOn(cluster.apiProcess)).toBe(true)
    expect(await cluster.start(cluster.apiProcess)).toContain('already running')
  })

  if (pauseProcesses) it('pauses and resumes a process', () => expectPauses(fixture, fixture.cluster.apiProcess))
  else
    it('cannot pause or resume a process', async () => {
      for (const verb of ['pause', 'resume'] as const)
        await expectError('BadUsage', () => fixture.cluster[verb](fixture.cluster.apiProcess))
    })
}

function nodePowerTests(fixture: Fixture, { hosts }: Capabilities): void {
  it('pauses and resumes a control plane node', () => expectPauses(fixture, fixture.controlPlane))

  it('resumes a paused worker with `start`', async () => {
    const { cluster, worker } = fixture
    await cluster.pause(worker)
    expect(await fixture.nodeStatus(worker)).toMatchObject({ machine: 'on', paused: true })
    if (hosts) await expectError('NotRunning', () => cluster.node(worker).shell('true'))
    expect(await cluster.start(worker)).toContain(`Resumed ${worker}`)
    expect(await cluster.isOn(worker)).toBe(true)
    expect(await cluster.start(worker)).toContain('already running')
  })

  it.each(['kill', 'stop'] as const)('turns off a paused worker with `%s`, which an open monitor sees', async (verb) => {
    const { cluster, worker } = fixture
    const monitor = cluster.monitor()
    onTestFinished(() => monitor.close())
    const power = async (): Promise<string | undefined> => (await monitor.probes()).nodes.find(({ name }) => name === worker)?.machine
    await cluster.pause(worker)
    await cluster[verb](worker)
    expect([await power(), await cluster.isOn(worker)]).toEqual(['off', false])
    expect(await cluster.stop(worker)).toContain('already stopped')
    await cluster.start(worker)
    expect([await power(), await cluster.isOn(worker)]).toEqual(['on', true])
  })

  it.each(['kill', 'stop'] as const)('turns off a control plane node with `%s`, and keeps its logs', async (verb) => {
    const { cluster, controlPlane } = fixture
    const targets = [controlPlane, `kubelet/${controlPlane}`, `kube-apiserver/${controlPlane}`]
    await cluster[verb](controlPlane)
    await expectOff(fixture, controlPlane)
    await expectError('NotRunning', () => cluster.pause(controlPlane))
    await expectError('NotRunning', () => cluster.resume(controlPlane))
    await expectError('NotRunning', () => cluster.kill(`kube-scheduler/${controlPlane}`))
    if (hosts) await expectError('NotRunning', () => cluster.node(controlPlane).command(['true']))
    for (const target of targets) expect(await fixture.logOf(target), target).not.toBe('')
    expect(await cluster.start(controlPlane)).toContain('Started')
    expect(await cluster.start(controlPlane)).toContain('already running')
  })
}

async function expectOff(fixture: Fixture, target: string, apiAnswers = false): Promise<void> {
  await expectDegraded(fixture, target, apiAnswers)
  await expectError('NotRunning', () => fixture.cluster.kill(target))
  expect(await fixture.cluster.stop(target)).toContain('already stopped')
}

/** Pauses and resumes a target that the API depends on. */
async function expectPauses(fixture: Fixture, target: string): Promise<void> {
  const { cluster } = fixture
  expect(await cluster.pause(target)).toContain('Paused')
  expect(await cluster.pause(target)).toContain('already paused')
  await expectDegraded(fixture, target, false)
  expect(await cluster.resume(target)).toContain('Resumed')
  expect(await cluster.resume(target)).toContain('not paused')
  expect(await cluster.isOn(target)).toBe(true)
}

async function expectDegraded(fixture: Fixture, target: string, apiAnswers: boolean): Promise<void> {
  expect(await fixture.cluster.isOn(target)).toBe(false)
  expect(await fixture.cluster.status()).toMatchObject({ state: 'Degraded', apiAnswers })
  expect(await fixture.listedState()).toBe('Degraded')
}

/** Follows a log while `act` runs, and expects the text that `act` returns to arrive. The signal must then end the call. */
async function expectFollowed({ cluster }: Fixture, target: string, act: () => Promise<string>): Promise<void> {
  const controller = new AbortController()
  const parts: string[] = []
  const following = cluster.logs({ target, follow: true, tail: 1, signal: controller.signal, write: (text) => parts.push(text) })
  const check = async (): Promise<void> => {
    await eventually(() => expect(parts).not.toEqual([]))
    const text = await act()
    await eventually(() => expect(parts.join('')).toContain(text))
  }
  await Promise.all([following, check().finally(() => controller.abort())])
}
