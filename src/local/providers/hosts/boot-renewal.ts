/** The nodes of a lab that was off for too long renew their certificates when they boot. */
import { embeddedCertificate } from '../../../adm/certs/expiration.js'
import { renewalUnit } from '../../../adm/certs/automatic/record.js'
import { readTextFile } from '../../../base/node/text-file.js'
import { isValidAt } from '../../../pki/key-pair-store.js'
import { refreshKubeconfig } from './kubeconfig.js'
import type { Lab } from './lab.js'

/** Like `refreshKubeconfig`, but if the credentials have expired, it waits for their renewal on the hosts that have just booted. */
export async function refreshKubeconfigAfterBoot(lab: Lab, booted: readonly string[]): Promise<boolean> {
  if (!(await refreshKubeconfig(lab))) return false
  const certificate = embeddedCertificate(readTextFile(lab.paths.kubeconfig))
  if (!certificate || isValidAt(certificate.toString(), lab.context.clock.now())) return true
  const hosts = lab.hosts('control-plane').filter(({ name }) => booted.includes(name))
  // "start" waits for the run that is under way. The doctor reports one that fails.
  const script = `systemctl is-enabled ${renewalUnit}.timer && systemctl start ${renewalUnit}.service`
  await Promise.all(hosts.map((host) => host.exec(['sh', '-c', script])))
  return refreshKubeconfig(lab)
}
