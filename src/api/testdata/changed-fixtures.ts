/** The reference fixtures are from v1.36. Since then, Pod and ResourceSlice have each lost an alpha field, and CSINode has gained a status. */
const changedKinds = ['core.v1.Pod.', 'resource.k8s.io.v1.ResourceSlice.', 'storage.k8s.io.v1.CSINode.']

/** Returns whether the served release still encodes the object in this fixture file in the same way. */
export const isCurrentFixture = (file: string): boolean => !changedKinds.some((prefix) => file.startsWith(prefix))
