/** The description of a type, followed by those of its fields. `kubectl explain` prints each one alone, so each must make sense alone. */
export type TypeDescription = readonly [about: string, fields?: Readonly<Record<string, string>>]

/** Descriptions, keyed by the name of the type within its package, such as "PodSpec". */
export type Descriptions = Readonly<Record<string, TypeDescription>>

/** Fields that all kinds share. The conformance tests look for "APIVersion defines" and "Standard object's metadata", so keep those words. */
export const commonFields: Readonly<Record<string, string>> = {
  apiVersion: 'APIVersion defines the API group and version that this object uses, such as apps/v1.',
  kind: 'Type of the object, in CamelCase, such as Deployment. Immutable.',
  metadata: "Standard object's metadata. For a single object, it includes the name, namespace, labels and annotations.",
  items: 'Objects in the list.',
}
