/** The upstream distribution in a Docker engine. The tests depend on their order. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { demoImage } from '../../../src/manifests/images.js'
import { describeLaptop } from '../../support/engine/as-user.js'
import { upstreamEnvironment } from '../../upstream/distribution/releases.js'

const name = 'upstream'
const soon = { timeout: 300_000, interval: 3000 }
const workload = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: web, labels: { app: web } }
spec:
  containers: [{ name: web, image: '${demoImage}', volumeMounts: [{ name: data, mountPath: /data }] }]
  volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
---
apiVersion: v1
kind: Service
metadata: { name: site }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Pod
metadata: { name: client }
spec: { nodeName: cp-1, containers: [{ name: client, image: '${demoImage}' }] }
`

describeLaptop('docker', 'an upstream lab in Docker', (laptop) => {
  const inPod = (pod: string, script: string): Promise<string> =>
    vi.waitFor(() => laptop.user.must('kubectl', ['exec', pod, '--', 'sh', '-ec', script]), soon)
  const fetchSite = (): Promise<string> => inPod('client', 'wget -q -T 5 -O - http://site')

  beforeAll(async () => {
    // This is the last release that also runs on cgroup v1.
    const env = upstreamEnvironment('1.34')
    await laptop.user.must('quorate', ['up', name, '--driver=docker', '--control-planes=1', '--workers=1'], { env })
    await laptop.user.must('kubectl', ['apply', '--filename=-'], { input: workload })
  })

  afterAll(async () => {
    await laptop.user?.run('quorate', ['delete', name])
  })

  it("runs upstream's kubelet on both nodes", async () => {
    const versions = await laptop.user.must('kubectl', ['get', 'nodes', '--output=jsonpath={..kubeletVersion}'])
    expect(versions).toMatch(/^v1\.34\.\d+ v1\.34\.\d+$/)
  })

  it('lets a pod reach a Service on another node by name', async () => {
    expect(await fetchSite()).toBe('web\n')
  })

  it('passes quorate doctor', async () => {
    await vi.waitFor(async () => {
      const { code, stdout, stderr } = await laptop.user.run('quorate', ['doctor', '--cluster', name])
      expect(code, stdout + stderr).toBe(0)
    }, soon)
  })

  it('keeps the data of a PVC and the Service after down, a prune and up', async () => {
    await inPod('web', 'echo kept > /data/note')
    await laptop.user.quorate('down', name)
    await laptop.engine.run(['system', 'prune', '--force'])
    expect(await laptop.user.quorate('up', name)).not.toContain('Warning')
    expect(await inPod('web', 'cat /data/note')).toBe('kept\n')
    expect(await fetchSite()).toBe('web\n')
  })
})
