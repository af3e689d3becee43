import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { remove, writeFileAtomically } from '../base/node/files.js'
import { checkArguments, kubeconfigIn, linkHome, operatorEnvironment, removeHome } from './operator-environment.js'

it("shares the user's files except .kube, and removes none of them", () => {
  const root = mkdtempSync(join(tmpdir(), 'quorate-homes-'))
  onTestFinished(() => remove(root))
  const [user, home] = [join(root, 'user'), join(root, 'operator')]
  const files = ['.kube/config', '.kube/prod', '.cache/go-build/entry', '.netrc']
  for (const file of files) writeFileAtomically(join(user, file), file)

  linkHome(home, user)
  expect(readdirSync(join(home, '.kube'))).toEqual([])
  expect(readFileSync(join(home, '.netrc'), 'utf8')).toBe('.netrc')
  writeFileAtomically(kubeconfigIn(home), 'test cluster')
  writeFileAtomically(join(home, '.cache/new'), '.cache/new')
  removeHome(home)

  expect(existsSync(home)).toBe(false)
  for (const file of [...files, '.cache/new']) expect(readFileSync(join(user, file), 'utf8')).toBe(file)
})

it('drops the variables that select a cluster, and keeps the others', () => {
  const dropped = ['KUBERNETES_SERVICE_HOST', 'KUBERNETES_SERVICE_PORT', 'KUBERNETES_MASTER', 'HELM_KUBEAPISERVER', 'K8S_AUTH_KUBECONFIG']
  const kept = { KUBERNETES_CLUSTER_DOMAIN: 'cluster.local', WATCH_NAMESPACE: 'shop' }
  const inherited = { ...Object.fromEntries(dropped.map((name) => [name, 'prod'])), ...kept, HOME: '/user', KUBECONFIG: '/prod' }
  expect(operatorEnvironment('/test', inherited, 'linux')).toEqual({ ...kept, HOME: '/test', KUBECONFIG: kubeconfigIn('/test') })
})

it('replaces every variable in which client-go looks for the home on Windows', () => {
  const home = join(tmpdir(), 'test')
  const env = operatorEnvironment(home, { USERPROFILE: 'C:\\user', HOMEDRIVE: 'H:', HOMEPATH: '\\user' }, 'win32')
  expect([env.HOME, env.USERPROFILE, `${env.HOMEDRIVE}${env.HOMEPATH}`]).toEqual([home, home, home])
})

it("rejects an argument that is one of the user's kubeconfigs", () => {
  vi.stubEnv('KUBECONFIG', ['', 'prod.conf'].join(delimiter))
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(() => checkArguments(['manager', '--kubeconfig', kubeconfigIn(homedir())])).toThrow('your own cluster')
  expect(() => checkArguments(['manager', '--kubeconfig=./prod.conf'])).toThrow('your own cluster')
  expect(() => checkArguments(['go', 'run', '.', '--kubeconfig={kubeconfig}', '--namespace='])).not.toThrow()
})
