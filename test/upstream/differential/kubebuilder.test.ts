/** Shows that the Kubebuilder-style suite, which test/system/interop/client-go.test.ts runs on Quorate, expects the behavior of Kubernetes. */
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { run } from '../../support/programs.js'
import { binaryPath } from '../../support/kubernetes/binaries.js'

/** Compiling controller-runtime on a cold cache takes minutes on two cores. */
const timeoutMs = 10 * 60_000

it('the envtest suite of the Kubebuilder-style project passes on kube-apiserver', { timeout: timeoutMs }, async () => {
  const cwd = join(import.meta.dirname, '../../system/interop/client-go/kubebuilder')
  const env = { KUBEBUILDER_ASSETS: dirname(binaryPath('kube-apiserver')) }
  const { code, stdout, stderr } = await run('go', ['test', '-count=1', './...'], { cwd, env, timeoutMs })
  expect(code, stdout + stderr).toBe(0)
})
