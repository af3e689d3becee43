/** `make suite NAME=mutants`: measures the doctor on generated faults in a lab. README.md describes the method and the variables. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '../../../src/base/errors.js'
import { untilAborted } from '../../../src/base/until-aborted.js'
import { upCluster } from '../../support/cluster.js'
import { setup as shareCpuWithHosts } from '../../support/hosts/cpu-share.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { hasChart, readApplication } from './application.js'
import { addSimulatedNodes } from './background/nodes.js'
import { serverImages } from './background/servers.js'
import { measureBackgrounds } from './controls.js'
import { buildHelm, prepareLab } from './lab.js'
import { measure } from './measure.js'
import { Report } from './report.js'
import { cacheDirectory, readSettings } from './settings.js'

async function main(): Promise<boolean> {
  const settings = readSettings(process.env)
  const missing = missingForHosts('go', 'kubectl', 'nft', 'conntrack', 'etcd', 'systemctl')
  if (missing) throw new Error(`cannot test mutants, because this machine ${missing}`)
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => {
      console.log('Stopping and deleting the lab')
      stop.abort()
    })
  mkdirSync(cacheDirectory, { recursive: true })
  const helm = join(cacheDirectory, 'helm')
  if (settings.apps.some(hasChart)) {
    console.log('Building Helm')
    await buildHelm(helm)
  }
  const applications = await Promise.all(settings.apps.map((name) => readApplication(name, helm)))
  console.log('Starting a lab')
  const cluster = await upCluster('mutants', '--driver=namespaces', '--offline', '--control-planes=1', '--workers=1')
  try {
    console.log(`Installing images and operators. To look inside: export KUBECONFIG=${cluster.kubeconfig}`)
    const lab = await prepareLab(cluster, [...applications, serverImages], helm)
    await addSimulatedNodes(cluster)
    const report = new Report(settings)
    console.log('Installing the background')
    try {
      await untilAborted(settings.backgrounds > 0 ? measureBackgrounds(lab, report) : measure(lab, applications, report), stop.signal)
    } catch (error) {
      report.error('The run', stop.signal.aborted ? 'interrupted' : messageOf(error))
    }
    const passed = report.finish()
    await lab.client.close()
    return passed
  } finally {
    await cluster.remove()
  }
}

const leaveCpuGroup = shareCpuWithHosts()
// After an interruption, abandoned trials would keep the process alive.
main()
  .finally(leaveCpuGroup)
  .then(
    (passed) => process.exit(passed ? 0 : 1),
    (error: unknown) => {
      console.error(messageOf(error))
      process.exit(1)
    },
  )
