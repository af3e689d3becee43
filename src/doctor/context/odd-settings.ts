/** Finds a setting that contradicts the others. Healthy applications have such settings too, so one only ever explains a failure. */
import { subjectText } from '../subject.js'
import { contentsOf, type Settings } from './container-settings.js'
import { emptySubPath, unmountedVolume } from './error-paths.js'
import { unsetReference } from './error-settings.js'
import { misspelledVariable } from './misspelled-variable.js'

/** Returns a clause about a setting that can hardly be meant. */
export function brokenSetting(settings: Settings): string | undefined {
  const { all, imports, variables, pod, stores } = settings
  const mounted = (pod.spec?.volumes ?? []).flatMap((volume) => contentsOf(volume, stores)).map(({ store }) => store)
  const empty = [...imports, ...mounted].find(({ kind, data }) => kind === 'ConfigMap' && Object.keys(data).length === 0)
  const notNumber = variables.find(
    ({ name, value }) => /(?:^|_)(?:PORT|TTL|SECONDS|MS)$/.test(name) && value && !/^[-:$\d]|:\d|^redacted-/.test(value),
  )
  const notHost = variables.find(({ name, value = '' }) => name.endsWith('_HOST') && /^\d{2,}$|\w \w/.test(value))
  return (
    all.map((each) => unsetReference(settings, each)).find(Boolean) ??
    emptySubPath(settings) ??
    (empty && `its ${subjectText(empty)} has no data`) ??
    (notNumber && `${notNumber.source} is not a number`) ??
    (notHost && `${notHost.source} is not a host name`) ??
    misspelledVariable(settings)
  )
}

/** Returns a clause about something that the container seems to have lost. */
export function missingSetting(settings: Settings): string | undefined {
  const { stores, imports, variables, pod } = settings
  const isForEnv = (keys: readonly string[]) => keys.length > 0 && keys.every((key) => /^[A-Z][A-Z\d_]*$/.test(key))
  const names = [settings.container.name, ...Object.values(pod.metadata.labels ?? {})]
  const unused = stores.find(
    ({ isUsed, data, name }) => !isUsed && isForEnv(Object.keys(data)) && names.some((own) => own && name.includes(own)),
  )
  const [other] = imports
  if (unused) return `its envFrom ${other ? `has ${subjectText(other)} instead of` : 'lacks'} ${subjectText(unused)}, which no pod uses`
  const empty = variables.find(({ value }) => value === '')
  return unmountedVolume(settings) ?? (empty && `${empty.source} is empty`)
}
