/** `quorate up --from` creates a copy that Quorate's own nodes neither join nor change. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { UnknownObject } from '../../src/api/object.js'
import { silentLogger } from '../../src/base/logger.js'
import { realRandom } from '../../src/base/random.js'
import { realClock } from '../../src/base/real-clock.js'
import { connectKubeconfig } from '../../src/client/kubeconfig/connect.js'
import { resources } from '../../src/client/resources.js'
import { exportOf } from '../../src/copy/testdata/exports.js'
import { packageDir } from '../support/hosts/control-plane.js'
import { isOnPath, must, run } from '../support/programs.js'

it('copies an export, and keeps the copy across a restart', { timeout: 120_000 }, async ({ onTestFinished }) => {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-from-'))
  const env = { QUORATE_HOME: join(dir, 'home'), KUBECONFIG: join(dir, 'config') }
  const quorate = (...args: string[]) =>
    must(process.execPath, [join(packageDir, 'bin/quorate.js'), ...args], { cwd: dir, env, timeoutMs: 90_000 })
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }))
  // A CronJob could add a pod during the test.
  const objects = exportOf('kubeadm').filter(({ kind }) => kind !== 'CronJob')
  const rules = [{ apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps', 'pods/*', 'nodes/*'], operations: ['*'] }]
  const clientConfig = { url: 'https://guard.invalid' }
  const guard = {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'guard', uid: 'guard' },
    webhooks: [{ name: 'guard.example.com', clientConfig, rules, sideEffects: 'None', admissionReviewVersions: ['v1'] }],
  }
  const items = [...objects, guard, { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { namespace: 'new', name: 'applied' } }]
  writeFileSync(join(dir, 'export.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))

  await expect(quorate('up', '--from=export.json', '--runtime=process')).rejects.toThrow('conflicts with --from')
  await expect(quorate('up', '--from=typo')).rejects.toThrow(/no such file.*not a usable kubeconfig context/)
  onTestFinished(async () => void (await quorate('delete', 'default')))
  await quorate('up', '--from=export.json', '--control-planes=1')
  await expect(quorate('up', '--from=export.json')).rejects.toThrow('already exists')
  await quorate('down')
  await quorate('up')

  const deps = { clock: realClock(), random: realRandom(), logger: silentLogger, resolvePath: (path: string) => path }
  const client = connectKubeconfig(env.KUBECONFIG, deps, { userAgent: 'test' })
  onTestFinished(() => client.close())
  for (const [kind, resource] of Object.entries({ Node: resources.nodes, Pod: resources.pods, StorageClass: resources.storageClasses })) {
    const { items: found } = await client.resource<UnknownObject>(resource).list()
    expect(uidsOf(found)).toEqual(uidsOf(objects.filter((object) => object.kind === kind)))
  }
  await client.resource(resources.serviceAccounts).get('new', 'applied')
  if (isOnPath('kubectl')) {
    const { stderr } = await run('kubectl', ['create', 'configmap', 'guarded', '--dry-run=server'], { env })
    expect(stderr).toContain('cannot call webhook "guard.example.com"')
  }
  expect(await quorate('status')).toMatch(/is Running.*local-cp-1 +control-plane +on +- /s)
})

function uidsOf(objects: readonly UnknownObject[]): Set<string | undefined> {
  return new Set(objects.map(({ metadata }) => metadata.uid))
}
