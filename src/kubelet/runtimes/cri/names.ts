import type { AnyContainer } from '../../../api/pods/containers.js'
import type { Pod } from '../../../api/types/core-v1.js'

/** Upstream's CRI labels, annotations and log names, which crictl and log collectors read. */
export const label = {
  podName: 'io.kubernetes.pod.name',
  podNamespace: 'io.kubernetes.pod.namespace',
  podUid: 'io.kubernetes.pod.uid',
  containerName: 'io.kubernetes.container.name',
  /** The Quorate component that a container runs. */
  component: 'quorate.dev/component',
} as const

export const annotation = {
  restartCount: 'io.kubernetes.container.restartCount',
  terminationMessagePath: 'io.kubernetes.container.terminationMessagePath',
  terminationMessagePolicy: 'io.kubernetes.container.terminationMessagePolicy',
  podGracePeriod: 'io.kubernetes.pod.terminationGracePeriod',
  preStop: 'io.kubernetes.container.preStopHandler',
  ports: 'io.kubernetes.container.ports',
  /** The `quorate/NAME` image of a component. The runtime knows only the sandbox image that stands in for it. */
  image: 'quorate.dev/image',
  /** The image as the pod's spec spelled it. The runtime may report any other name of the same image. */
  specImage: 'quorate.dev/spec-image',
} as const

export function podLabels({ metadata }: Pod): Record<string, string> {
  const { name = '', namespace = '', uid = '' } = metadata
  return { [label.podName]: name, [label.podNamespace]: namespace, [label.podUid]: uid }
}

export function containerLabels(pod: Pod, container: AnyContainer): Record<string, string> {
  return { ...podLabels(pod), [label.containerName]: container.name }
}

export function containerAnnotations(pod: Pod, container: AnyContainer, attempt: number): Record<string, string> {
  const grace = pod.spec?.terminationGracePeriodSeconds
  return {
    [annotation.restartCount]: String(attempt),
    [annotation.specImage]: container.image ?? '',
    [annotation.terminationMessagePath]: container.terminationMessagePath ?? defaultMessagePath,
    [annotation.terminationMessagePolicy]: container.terminationMessagePolicy ?? 'File',
    ...(grace === undefined ? {} : { [annotation.podGracePeriod]: String(grace) }),
    ...(container.lifecycle?.preStop ? { [annotation.preStop]: JSON.stringify(container.lifecycle.preStop) } : {}),
    ...(container.ports?.length ? { [annotation.ports]: JSON.stringify(container.ports) } : {}),
  }
}

export const defaultMessagePath = '/dev/termination-log'

/** Returns the name of a pod's directory in /var/log/pods. */
export function podLogDirectory(namespace: string, name: string, uid: string): string {
  return `${namespace}_${name}_${uid}`
}

/** Returns the name of a log's link in /var/log/containers, truncated to fit in a file name. */
export function logLinkName(pod: string, namespace: string, container: string, id: string): string {
  const tail = `-${id}.log`
  return `${`${pod}_${namespace}_${container}`.slice(0, 251 - tail.length)}${tail}`
}
