import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { realClock } from '../../../base/real-clock.js'
import { defaultInit } from '../../config/defaults.js'
import { nodeFiles } from '../../machine/node-files.js'
import { runPhases } from '../phase.js'
import type { UpgradeContext } from './context.js'
import { upgradeKubeletConfigPhase } from './kubelet-config.js'

const target = 'v1.37.0+quorate.0.7.0.5555aaaa'

/** Runs the phase on a node whose kubelet reports this version after its restart. */
function upgradeWith(kubeletVersion: string): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'quorate-upgrade-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const objects = { 'kubelet-config': { data: { kubelet: '{}' } }, 'cp-1': { status: { nodeInfo: { kubeletVersion } } } }
  const context = {
    init: defaultInit({ timeouts: { upgradeManifests: '100ms' } }, { hostname: 'cp-1', address: '192.168.50.11' }),
    isControlPlane: true,
    plan: { target: { text: target } },
    files: nodeFiles(root),
    clock: realClock(),
    service: { logs: 'journalctl', start: async () => undefined },
    client: async () => ({ resource: () => ({ get: async (_: string, name: keyof typeof objects) => objects[name] }) }),
    print: () => undefined,
  }
  return runPhases([upgradeKubeletConfigPhase], context as unknown as UpgradeContext)
}

it('succeeds only after the kubelet has reported the new version', async () => {
  await expect(upgradeWith(target)).resolves.toBeUndefined()
  await expect(upgradeWith('v1.37.0+quorate.0.6.0.1111bbbb')).rejects.toThrow(`the kubelet on cp-1 did not report ${target}`)
})
