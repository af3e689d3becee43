/** The facts that saving and restoring a lab share. */

/** The files of a lab's directory that `node add` needs. A file with another name is never written there. */
export const labFileNames: readonly string[] = ['ssh-host.key', 'ssh-user.key', 'kube-proxy.yaml']

/** Returns the name of the part that has a compressed tar archive of a host's volume. */
export function diskPart(host: string): string {
  return `hosts/${host}/disk`
}
