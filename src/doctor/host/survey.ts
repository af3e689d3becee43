/** Finds out what runs on this machine, or on a host that is reached over SSH. */
import type { Pod, Probe } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { joinHostPort } from '../../base/host-port.js'
import { parsePodManifest } from '../../kubelet/files/static-pod.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import { componentUnit } from './component-unit.js'
import type { Host, HostComponent } from './host.js'
import { ifReadable } from './per-host.js'
import { request, timeoutFailure } from './sockets.js'
import { unitOn } from './systemd.js'
import { type HostView, watchedView } from './view.js'
import { certifiedName, registeredName } from './worker/kubeconfig.js'
import { kubeadmPaths, kubeletSetup } from './worker/kubelet-setup.js'

/** Describes a host. It takes the Node's name from the kubelet's certificate, because the hostname may have changed since the join. */
export async function surveyHost(view: HostView): Promise<Host> {
  // No check repeats the probes of the static pods, so their failures are noted here.
  const failures: string[] = []
  const [setup, components, etcd, kubelet] = await Promise.all([
    ifReadable(kubeletSetup(view)),
    surveyStaticPods(watchedView(view, (why) => failures.push(why))),
    ifReadable(unitOn(view, 'etcd')),
    ifReadable(unitOn(view, 'kubelet')),
  ])
  const node = (setup && (await ifReadable(certifiedName(view, setup)))) ?? (await registeredName(view, setup))
  const has = (component: string) => components.some(({ name }) => name === component)
  // Without root, the kubelet's flags cannot be read. A node can also have the unused unit of a distribution's etcd package.
  const isNode = setup ? Boolean(setup.kubeconfigPath) : kubelet?.loadState === 'loaded'
  const isEtcd = !isNode && (has('etcd') || etcd?.loadState === 'loaded')
  const isControlPlane = has('kube-apiserver') || has('kube-controller-manager') || has('kube-scheduler')
  return {
    node,
    view,
    role: isControlPlane ? 'control-plane' : isEtcd ? 'etcd' : 'worker',
    isOn: true,
    components,
    ...(failures[0] ? { accessError: `cannot probe all static pods of ${node}: ${failures[0]}` } : {}),
  }
}

/** Probes a host's static pods and control plane services. It leaves out manifests that the user cannot read, which the checks of manifests report. */
export async function surveyStaticPods(view: HostView): Promise<readonly HostComponent[]> {
  const entries = (await ifReadable(view.list(kubeadmPaths.manifests))) ?? []
  const names = entries.map(({ name }) => name).filter((name) => /^[^.].*\.(yaml|yml|json)$/.test(name))
  const pods = await Promise.all(names.map((name) => ifReadable(staticPod(view, name))))
  const units = await Promise.all(controlPlaneComponents.map((name) => ifReadable(componentUnit(view, name))))
  const services = units.map((unit) => unit && { name: unit.name, isServing: unit.isRunning, message: '' })
  return [...pods, ...services].filter((component) => component !== undefined)
}

/** A pod is assumed to run if it has no liveness probe, or if the probe goes to the pod's own address. */
async function staticPod(view: HostView, fileName: string): Promise<HostComponent> {
  const file = `${kubeadmPaths.manifests}/${fileName}`
  const failed = (why: string) => ({ name: fileName.replace(/\.\w+$/, ''), isServing: false, message: `${view.shown(file)} ${why}` })
  const text = (await view.file(file)) ?? ''
  let pod: Pod
  try {
    pod = parsePodManifest(text, file)
  } catch (error) {
    return failed(`cannot be read: ${messageOf(error).split('\n', 1)[0]}`)
  }
  const [container] = pod.spec?.containers ?? []
  if (!container) return failed('does not define a Pod with a container')
  const httpGet = container.livenessProbe?.httpGet
  const port = typeof httpGet?.port === 'string' ? container.ports?.find(({ name }) => name === httpGet.port)?.containerPort : httpGet?.port
  if (!httpGet || port === undefined || !pod.spec?.hostNetwork) return { name: container.name, isServing: true, message: '' }
  return { name: container.name, ...(await probe(view, { ...httpGet, port })) }
}

type HttpGet = Pick<NonNullable<Probe['httpGet']>, 'host' | 'path' | 'scheme'> & { readonly port: number }

/** Any response shows that the component runs. */
async function probe(view: HostView, { host = '127.0.0.1', port, path = '/', scheme }: HttpGet): Promise<Omit<HostComponent, 'name'>> {
  const address = joinHostPort(host, port)
  const url = `${scheme === 'HTTPS' ? 'https' : 'http'}://${address}${path.replace(/^\/?/, '/')}`
  const { failure } = await request(view, url)
  if (failure === undefined) return { isServing: true, message: '' }
  return { isServing: false, message: `no response from ${address}`, ...(failure === timeoutFailure ? { isSilent: true } : {}) }
}
