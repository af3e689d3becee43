import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { identityOf } from '../../adm/provider/ssh/identity.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { createCa } from '../../pki/certificates.js'
import { createKubeconfig, kubeconfigText } from '../../pki/kubeconfig.js'
import { addCluster, dropCluster, existingKubeconfig } from './provider-kubeconfig.js'

async function adminConf(server: string) {
  const ca = await createCa('kubernetes', { nowMs: 0 })
  return { ca: ca.cert, server, text: kubeconfigText(await createKubeconfig({ ca, server, user: 'kubernetes-admin', nowMs: 0 })) }
}

it('adds and removes a cluster without changing another one that has the same names', async () => {
  const [work, added] = [await adminConf('https://192.0.2.1:6443'), await adminConf('https://192.0.2.2:6443')]
  const path = join(scratchDirectory({ config: `# My clusters\n${work.text}` }), 'config')
  const before = readKubeconfig(path)
  const workAccess = () => readKubeconfig(path, undefined, 'kubernetes-admin@kubernetes')

  await addCluster(path, added.text)
  await addCluster(path, added.text)

  expect(readKubeconfig(path)).toMatchObject({ server: added.server, ca: added.ca })
  expect(existingKubeconfig(path).clusters).toHaveLength(2)
  expect(workAccess()).toEqual(before)

  await dropCluster(path, identityOf(added.server, added.ca))

  expect(existingKubeconfig(path).users).toHaveLength(1)
  expect(workAccess()).toEqual(before)
  expect(readFileSync(path, 'utf8')).toContain('# My clusters')
})
