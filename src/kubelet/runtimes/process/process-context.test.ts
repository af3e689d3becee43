import { describe, expect, it } from 'vitest'
import { argumentsOfProcess, environmentOfProcess, pathMap } from './process-context.js'

const map = pathMap([
  { containerPath: '/etc/app', hostPath: '/pods/1/config' },
  { containerPath: '/etc/app/keys/', hostPath: '/pods/1/secret' },
  { containerPath: '/data', hostPath: '/pods/1/data' },
])

describe('paths of volumes', () => {
  it('map to their host paths, longest first', () => {
    expect(map('--config=/etc/app/x.yaml')).toBe('--config=/pods/1/config/x.yaml')
    expect(map('/etc/app/keys/tls.key')).toBe('/pods/1/secret/tls.key')
    expect(map('cat /data > "/data/y"; ls /data:/data')).toBe('cat /pods/1/data > "/pods/1/data/y"; ls /pods/1/data:/pods/1/data')
  })

  it('count only as whole paths', () => {
    for (const text of ['/data2', '/mnt/data', './data', '/data.old', 'http://host/data']) expect(map(text)).toBe(text)
  })

  it('are left alone without volumes', () => {
    expect(pathMap([])('/data')).toBe('/data')
  })
})

describe('the environment of a process', () => {
  const server = new URL('https://127.0.0.1:6443')
  const declared = [
    { name: 'CONFIG', value: '/etc/app/x.yaml' },
    { name: 'KUBERNETES_SERVICE_HOST', value: '10.96.0.1' },
  ]

  it("has the pod's variables and only the essential variables of the user", () => {
    const own = { PATH: '/bin', KUBECONFIG: '/home/me/.kube/config', TOKEN: 'secret' }
    expect(environmentOfProcess({ own, declared, map, kubeconfig: undefined, server })).toEqual({
      PATH: '/bin',
      CONFIG: '/pods/1/config/x.yaml',
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
      KUBERNETES_SERVICE_PORT: '6443',
    })
  })

  it("sets KUBECONFIG for the pod's ServiceAccount, unless the pod sets it", () => {
    const options = { own: {}, map, server, kubeconfig: '/k' }
    expect(environmentOfProcess({ ...options, declared }).KUBECONFIG).toBe('/k')
    expect(environmentOfProcess({ ...options, declared: [{ name: 'KUBECONFIG', value: '/data/k' }] }).KUBECONFIG).toBe('/pods/1/data/k')
  })

  it('is expanded in arguments before paths are mapped', () => {
    expect(argumentsOfProcess(['--dir=$(DIR)/x', '$(OTHER)'], { DIR: '/data' }, map)).toEqual(['--dir=/pods/1/data/x', '$(OTHER)'])
  })
})
