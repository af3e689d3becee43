/** Gives a host the commands that CKA courses use. It does so once, so a user's changes to them survive a reboot. */
import { loadBalancerCidr } from '../../../config/layout/components.js'
import { type ImageFile, tar } from '../../../images/tar.js'
import type { Host } from '../driver.js'
import type { Lab } from '../lab.js'
import { stateDirectory, unpackFiles } from '../software/files.js'
import { helmCommand } from './helm.js'
import { loadBalancerRouteFiles, loadBalancerRouteScript } from './load-balancer-route.js'
import { sharedDiskFiles } from './shared-disk.js'
import { shellFiles } from './shell.js'
import { hostPatterns, labKeys, sshFiles, sshScript } from './ssh.js'
import { standInFiles, standInScript } from './stand-ins.js'

const marker = `${stateDirectory}/tools`

/** Reads the files as a tar archive from its standard input. */
const script = `
${unpackFiles}
${sshScript}
${standInScript}
${loadBalancerRouteScript}
: > ${marker}
`

const compactScript = `
${unpackFiles}
${loadBalancerRouteScript}
: > ${marker}
`

/** Returns the tools of every host. A compact node gets no others. */
function basicTools(lab: Lab, host: Host): ImageFile[] {
  return [
    ...shellFiles,
    ...lab.distribution.tools(lab.entry(host.name)),
    ...loadBalancerRouteFiles(loadBalancerCidr('hosts', lab.state.portBlock), host.ip),
  ]
}

/** Returns the files with which a compact node boots for the first time, so that it does not need `installTools`. */
export function compactToolFiles(lab: Lab, host: Host): ImageFile[] {
  return [...basicTools(lab, host), { path: marker.slice(1) }]
}

/** Call it after each boot. If it fails or is interrupted, the next call starts over. */
export async function installTools(lab: Lab, host: Host): Promise<void> {
  if (await host.has(marker)) return
  if (lab.state.settings?.compact) {
    await host.must(['sh', '-ec', compactScript], { stdin: tar(basicTools(lab, host)) })
    return
  }
  const patterns = hostPatterns(lab.state)
  const files = [
    ...basicTools(lab, host),
    ...(lab.state.init ? [] : sharedDiskFiles),
    ...standInFiles,
    ...sshFiles(labKeys(lab.paths), patterns),
    helmCommand,
  ]
  await host.must(['sh', '-ec', script, 'sh', patterns.join()], { stdin: tar(files) })
}
