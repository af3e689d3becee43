/** `make suite NAME=mutants`: measures the doctor on generated faults in a lab. README.md describes the method and the variables. */
import { mkdirSync } from 'node:fs'
import { messageOf } from '../../../src/base/errors.js'
import { upCluster } from '../../support/cluster.js'
import { setup as shareCpuWithHosts } from '../../support/hosts/cpu-share.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { readApplication } from './application.js'
import { buildHelm, prepareLab } from './lab.js'
import { measure } from './measure.js'
import { cacheDirectory, readSettings } from './settings.js'

async function main(): Promise<boolean> {
  const settings = readSettings(process.env)
  const missing = missingForHosts('go', 'kubectl', 'nft', 'conntrack', 'etcd', 'systemctl')
  if (missing) throw new Error(`cannot test mutants, because this machine ${missing}`)
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => {
      console.log('Stopping after the current mutants')
      stop.abort()
    })
  mkdirSync(cacheDirectory, { recursive: true })
  console.log('Building Helm')
  const helm = await buildHelm(cacheDirectory)
  const applications = await Promise.all(settings.apps.map((name) => readApplication(name, helm)))
  console.log('Starting a lab')
  const cluster = await upCluster('mutants', '--runtime=hosts', '--offline', '--control-planes=1', '--workers=1')
  try {
    console.log(`Installing images and operators. To look inside: export KUBECONFIG=${cluster.kubeconfig}`)
    const lab = await prepareLab(cluster, applications, helm)
    try {
      return await measure(lab, applications, settings, stop.signal)
    } finally {
      await lab.client.close()
    }
  } finally {
    await cluster.remove()
  }
}

const leaveCpuGroup = shareCpuWithHosts()
main()
  .finally(leaveCpuGroup)
  .then(
    (passed) => (process.exitCode = passed ? 0 : 1),
    (error: unknown) => {
      console.error(messageOf(error))
      process.exitCode = 1
    },
  )
