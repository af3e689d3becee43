/** Runs the clusters of docs/guides/real-nodes.md and docs/guides/labs.md on a workstation that also runs Docker Engine. */
import { stepsOf } from '../../stock/guide.js'
import { Api } from '../api.js'
import type { Guest } from '../guest.js'
import { ordinaryUser } from '../image.js'
import { assertNoLeftovers, recordBaseline } from '../leftovers.js'
import type { Step } from '../scenario.js'
import { assertNoRestarts } from './cluster.js'
import { assertLimits, assertOomKill } from './limits.js'
import { checkKernel } from './prepare.js'
import { createService, reachService } from './service.js'

/** Docker builds this image, so `quorate load` gets the engine's own export. */
const image = 'app:dev'
const dockerfile = `FROM scratch
COPY busybox /bin/
RUN ["/bin/busybox", "sh", "-c", "/bin/busybox --install -s /bin && mkdir /tmp"]
`

export async function prepareWorkstation(guest: Guest): Promise<void> {
  await checkKernel(guest)
  await guest.shell(`systemctl disable --now etcd; usermod -aG docker ${ordinaryUser}; loginctl enable-linger ${ordinaryUser}`)
  await guest.shell(`cd "$(mktemp -d)"; cp /usr/bin/busybox .; cat > Dockerfile; docker build -t ${image} .`, { input: dockerfile })
  for (const { script } of stepsOf('guides/real-nodes.md', 'Running without root')) await guest.shell(script)
}

interface LocalCluster {
  readonly name: string
  readonly user: string
  readonly flags: string
  readonly serverNode: string
  readonly clientNode: string
}

/** Returns the steps that create, use and delete a cluster. */
export function localSteps({ name, user, flags, serverNode, clientNode }: LocalCluster): Step[] {
  const up = async (guest: Guest) => {
    await recordBaseline(guest)
    await guest.shell(`quorate up ${flags} 2>&1 | tee up.log`, { user })
  }
  const runPods = async (guest: Guest) => {
    await guest.shell(`quorate load ${image}`, { user })
    const api = await Api.connect(guest, (await guest.shell('echo ~/.kube/config', { user })).trim())
    await createService(api, serverNode, clientNode, image)
    await reachService(api)
    await guest.shell('systemctl daemon-reload')
    for (const pod of ['web', 'client']) await assertLimits(api, guest, pod)
    await assertOomKill(api, serverNode, image)
    await assertNoRestarts(api)
  }
  const remove = async (guest: Guest) => {
    await guest.shell('quorate delete default', { user })
    await assertNoLeftovers(guest)
  }
  return [
    { name: `${name}-up`, after: 'workstation', run: up },
    { name: `${name}-pods`, after: `${name}-up`, run: runPods },
    { name: `${name}-delete`, after: `${name}-pods`, run: remove },
  ]
}
