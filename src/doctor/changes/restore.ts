/**
 * Builds the commands that restore one object from a recorded manifest. They read the manifest when they run, so that the doctor prints
 * none of its values.
 */
import { sh } from '../../base/shell-word.js'
import { kubectlOn } from '../kubectl.js'
import type { Subject } from '../subject.js'
import { type HelmRevision, releaseAnnotation, releaseNamespaceAnnotation } from './helm-records.js'

/** Returns a command that applies a manifest. `kept` is a merge patch with the live values that must stay as they are. */
export type Restore = (kept?: { readonly spec: object }) => string

/** The fields with which a manifest identifies its object. */
interface Identity {
  readonly apiVersion?: string
  readonly metadata?: { readonly namespace?: string }
}

const localPatch = (patch: object): string => sh`kubectl patch --local -f - --type=merge -p ${JSON.stringify(patch)}`

/** Returns the restore from the last-applied annotation. The caller must check that the annotation describes the subject. */
export function lastAppliedRestore(subject: Subject): Restore {
  return (kept) =>
    [
      kubectlOn('apply view-last-applied', subject),
      ...(kept ? [`${localPatch(kept)} -o json`] : []),
      subject.namespace ? sh`kubectl apply -n ${subject.namespace} -f -` : 'kubectl apply -f -',
    ].join(' | ')
}

/** Prints each object in one line, as its identity and then its JSON. */
const objectLines = 'jsonpath={.apiVersion}/{.kind}/{.metadata.namespace}/{.metadata.name} {@}{"\\n"}'

/** Returns the restore of one object of a release. `helm rollback` would revert all of them, and Helm 3 overlooks custom resources. */
export function helmRestore({ release, namespace, number }: HelmRevision, { kind, name }: Subject, manifest: Identity): Restore {
  // Helm adds these when it installs an object, so its manifests lack them. Without them, it no longer owns the object.
  const metadata = {
    labels: { 'app.kubernetes.io/managed-by': 'Helm' },
    annotations: { [releaseAnnotation]: release, [releaseNamespaceAnnotation]: namespace },
  }
  const identity = [manifest.apiVersion, kind, manifest.metadata?.namespace, name].join('/')
  return (kept) =>
    [
      sh`helm get manifest ${release} -n ${namespace} --revision ${number}`,
      localPatch({ metadata, ...kept }) + sh` -o ${objectLines}`,
      sh`awk -v object=${identity} '$1 == object { print substr($0, length($1) + 2) }'`,
      sh`kubectl apply -n ${namespace} --server-side --force-conflicts --field-manager=helm -f -`,
    ].join(' | ')
}
