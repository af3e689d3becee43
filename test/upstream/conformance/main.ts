/**
 * `make suite NAME=conformance`: runs the Kubernetes conformance tests against Quorate on namespace hosts. FOCUS is a regular expression
 * for test names, PROCS sets the parallelism, and CONTROL_PLANE=compact tests a compact lab in Docker instead.
 * Only the logs and the report in .conformance remain afterward.
 */
import { join } from 'node:path'
import { packageDir } from '../../support/hosts/control-plane.js'
import { openCluster } from './cluster.js'
import { openCompactLab } from './compact-lab.js'
import { testImages } from './images.js'
import { hasPassed, summary } from './report.js'
import { buildSuite, readReport, runMain, runSuite } from './suite.js'

const directory = join(packageDir, '.conformance')
const focus = process.env['FOCUS'] || '.'
const procs = Number(process.env['PROCS'] || 4)
const controlPlane = process.env['CONTROL_PLANE'] || 'pods'

runMain(async (signal) => {
  if (!['pods', 'compact'].includes(controlPlane)) throw new Error(`CONTROL_PLANE is ${controlPlane}, but must be pods or compact.`)
  buildSuite()
  console.log('Starting three hosts')
  const open = controlPlane === 'compact' ? openCompactLab : openCluster
  const cluster = await open(await testImages(), signal)
  try {
    const { logFile, report } = await runSuite(cluster, { directory, labels: 'Conformance', focus: [focus], procs, signal })
    const results = readReport(report)
    if (results.length === 0) throw new Error(`no conformance test matches ${focus}, or the run crashed. See ${logFile}.`)
    console.log(summary(results))
    return results.every(hasPassed)
  } finally {
    await cluster.close()
  }
})
