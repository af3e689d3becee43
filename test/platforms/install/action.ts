/** Runs the steps of action.yml in an unbuilt checkout, as a GitHub runner does. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { parse } from 'yaml'
import { runSteps, type Values } from '../../support/action.js'
import { type Account, copySource } from './account.js'

/** A workflow's variables reach the steps of every action that it uses. */
const jobEnvironment: Values = { NODE_ENV: 'production' }

/** Checks that the action installs both commands, starts the cluster that its inputs describe, and sets its outputs. */
export async function checkAction(account: Account): Promise<void> {
  const config = { kind: 'Cluster', apiVersion: 'kind.x-k8s.io/v1alpha4', nodes: [{ role: 'control-plane' }] }
  await account.bash('cat > "my kind.yaml"', { input: JSON.stringify(config) })
  try {
    const outputs = await runAction(account, { name: 'ci', config: 'my kind.yaml', args: '--wait\n3m\n' })
    expect(outputs['name']).toBe('ci')
    for (const kubeconfig of [String(outputs['kubeconfig']), join(account.home, '.kube/config')])
      expect(parse(readFileSync(kubeconfig, 'utf8'))).toMatchObject({ 'current-context': outputs['context'] })
    expect(await account.bash('./quorate-kind get nodes --name ci 2>&1', { cwd: account.bin })).toMatch(/^\S+\n$/)
  } finally {
    await account.bash('if [ -d "$QUORATE_HOME" ]; then quorate-kind delete cluster --name ci; fi')
  }
}

async function runAction(account: Account, inputs: Values): Promise<Values> {
  const checkout = join(account.home, 'action')
  await copySource(checkout)
  return runSteps(checkout, inputs, {
    directory: account.home,
    bash(script, { cwd, env }) {
      expect(script, 'a step for simulated pods must not change the machine').not.toContain('sudo')
      return account.bash(script, { cwd, env: { ...jobEnvironment, ...env } })
    },
    use: (action) => expect.unreachable(`a cluster without a cache does not need ${action}`),
  })
}
