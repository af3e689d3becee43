/** Reads the annotation with which a Helm chart marks its hooks and tests. */
import type { KubeObject } from './object.js'

export const helmHookAnnotation = 'helm.sh/hook'
/** The Job controller copies the hook annotation of a test Job to its pods under this key, because a kubelet may not read Jobs. */
export const jobHelmHookAnnotation = 'quorate.dev/job-helm-hook'

/** Helm still accepts the name from Helm 2. */
const testEvents: ReadonlySet<string> = new Set(['test', 'test-success'])

/** Returns whether `helm test` runs the object: as its only purpose, in addition to other events such as an installation, or never. */
export function helmTestRole({ metadata: { annotations } }: KubeObject): 'only' | 'also' | 'never' {
  const lists = [annotations?.[helmHookAnnotation], annotations?.[jobHelmHookAnnotation]]
  const events = lists.flatMap((list) => list?.split(',') ?? []).map((event) => event.trim().toLowerCase())
  if (!events.some((event) => testEvents.has(event))) return 'never'
  return events.every((event) => testEvents.has(event)) ? 'only' : 'also'
}
