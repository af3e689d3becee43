/** Commands print cluster data as text: it cannot control the terminal or add lines, and JSON and YAML output keep it exact. */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { parse } from 'yaml'
import { type TestCluster, upCluster } from '../support/cluster.js'
import { isOnPath } from '../support/programs.js'

const hostile = 'Größe\u001b]52;c;eA==\u0007\u009b2J\u202e\r\nforged'
const shown = 'Größe\\u001b]52;c;eA==\\u0007\\u009b2J\\u202e\\r\\nforged'
const control = /[^\P{Cc}\n\t]|\u202e/u

describe.skipIf(!isOnPath('kubectl'))('hostile text in a cluster (needs kubectl)', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await upCluster('text', '--control-planes=1', '--workers=0')
  }, 120_000)
  afterAll(() => cluster?.remove())

  const create = (object: object) => cluster.kubectlWith(JSON.stringify(object), 'create', '-f', '-')
  async function printed(...args: string[]): Promise<string> {
    const { stdout, stderr } = await cluster.tryQuorate(...args)
    expect(stdout + stderr).not.toMatch(control)
    return stdout + stderr
  }

  test('doctor', async () => {
    const conditions = [{ type: 'DiskPressure', status: 'True', message: hostile }]
    await create({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'full' }, status: { conditions } })
    expect(await printed('doctor')).toContain(`Node full: DiskPressure: ${shown}\n`)
    const { causes } = JSON.parse(await printed('doctor', '-o', 'json')) as { causes: { evidence: string[] }[] }
    expect(causes.flatMap(({ evidence }) => evidence)).toContain(`Node full: DiskPressure: ${hostile}`)
  })

  test('token list', async () => {
    await cluster.quorate('token', 'create', '--description', hostile)
    expect(await printed('token', 'list')).toContain(`  ${shown}  `)
    expect(JSON.parse(await printed('token', 'list', '-o', 'json'))).toMatchObject({ description: hostile })
    expect(parse(await printed('token', 'list', '-o', 'yaml'))).toMatchObject({ description: hostile })
  })

  test('logs', async () => {
    appendFileSync(join(cluster.home, 'clusters/text/run/lb.log'), `${hostile}\n`)
    expect(await printed('logs', 'lb')).toContain(shown.replace('\\n', '\n'))
  })

  test('list', async () => {
    const directory = join(cluster.home, 'clusters', hostile)
    mkdirSync(directory)
    writeFileSync(join(directory, 'cluster.json'), '{')
    expect(await printed('list')).toContain(shown)
    expect(await printed('complete', '--', 'status', '')).toBe('text\n')
  })

  test('a usage error', async () => {
    expect(await printed('status', '--\u001b[2J')).toContain("unknown option '--\\u001b[2J'")
  })

  test("an API server's error", async () => {
    const type = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'deny' } }
    const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['secrets'] }]
    const validations = [{ expression: 'false', message: 'a\u001b[2J' }]
    await create({ ...type, kind: 'ValidatingAdmissionPolicy', spec: { matchConstraints: { resourceRules }, validations } })
    await create({ ...type, kind: 'ValidatingAdmissionPolicyBinding', spec: { policyName: 'deny', validationActions: ['Deny'] } })
    await vi.waitFor(async () => expect(await printed('token', 'create')).toContain('a\\u001b[2J\n'), { timeout: 15_000 })
  })
})
