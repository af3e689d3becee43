import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { realClock } from '../../base/real-clock.js'
import { freePort } from '../../base/testdata/free-ports.js'
import { startKubeletComponent } from './main.js'

const kubeconfig = {
  'current-context': 'test',
  contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
  clusters: [{ name: 'test', cluster: { server: 'https://127.0.0.1:1' } }],
  users: [{ name: 'test', user: {} }],
}

const start = (...flags) => startWithDirectories([], flags)

async function startWithDirectories(directories: string[], flags: string[]) {
  const root = mkdtempSync(join(tmpdir(), 'kubelet-errors-'))
  onTestFinished(() => rmSync(root, { recursive: true, force: true }))
  writeFileSync(join(root, 'kubeconfig'), JSON.stringify(kubeconfig))
  for (const directory of directories) mkdirSync(join(root, directory), { recursive: true })
  const deps = { clock: realClock(), random: seededRandom(1), logger: silentLogger, resolvePath: (path) => join(root, path) }
  const kubelet = startKubeletComponent(['--kubeconfig=/kubeconfig', '--address=127.0.0.1', '--port=0', '--healthz-port=0', ...flags], deps)
  await kubelet.ready
  await kubelet.stop()
}

test.each([
  [['--network-plugin=cni'], 'failed to parse kubelet flag: unknown flag: --network-plugin'],
  [['--config=/none.yaml'], /^failed to load kubelet config file, path: \S+, error: .*open \S+none.yaml: no such file or directory$/],
  [
    ['--kubeconfig=/none.conf', '--bootstrap-kubeconfig=/bootstrap.conf'],
    'unable to load bootstrap kubeconfig: stat /bootstrap.conf: no such file or directory',
  ],
])("%j fails in the Kubernetes kubelet's words", async (flags, message) => {
  await expect(start(...flags)).rejects.toThrow(message)
})

test("a port in use and a missing client CA fail in the Kubernetes kubelet's words", async () => {
  const port = await freePort()
  const server = createServer()
  await new Promise((resolve) => server.listen(port, '127.0.0.1', resolve))
  await expect(start(`--port=${port}`)).rejects.toThrow(`listen tcp 127.0.0.1:${port}: bind: address already in use`)
  await new Promise((resolve) => server.close(resolve))
  await expect(start(`--port=${port}`, '--client-ca-file=/none.crt')).rejects.toThrow(
    /^unable to load client CA file \/none.crt: .*open \S+none.crt: no such file or directory$/,
  )
})

test.each([[['--feature-gates=NodeSwap=true']], [['--feature-gates', 'PodsAPI=true,NodeSwap=true']]])(
  'the removed gate in %j stops only a new node',
  async (flags) => {
    await expect(start(...flags)).rejects.toThrow(/--feature-gates=NodeSwap=true is not honored: .* has no such feature gate/)
    await startWithDirectories(['var/lib/kubelet/pods'], flags)
  },
)
