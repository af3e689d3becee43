/** Recognizes the values that select or name something, so that a report can quote them. Both the name and the form must fit. */
import { credentialName } from '../../dependencies/calls.js'

/** Matches the last word in the name of a setting that holds no credential. */
const descriptiveName = new RegExp(
  `^(?:${`iface interface interfaces device nic bridge master mode type kind level format policy strategy method backend driver provider
  class region zone namespace configmap service protocol scheme version profile env environment stage platform locale timezone tz
  database dbname table schema topic queue bucket shape size engine plugin runtime`.replace(/\s+/g, '|')})$`,
)
/** Matches words with a few digits at their ends, such as "eu-west-1", "RollingUpdate" and "shop/settings". */
const identifier =
  /^(?:[A-Z]{2,20}|[A-Z]?[a-z]{1,20}(?:[A-Z][a-z]{2,20}){0,4})\d{0,2}(?:[-_./](?:[A-Za-z][a-z]{0,20}\d{0,2}|[A-Z]{2,20}|\d{1,3})){0,7}$/
/** Matches the names that Linux and network plugins give to interfaces. */
const networkInterface =
  /^(?:eth|eno|ens|enp|wlan|wlp|bond|team|br|vlan|tun|tunl|wg|cni|docker|flannel\.)\d{1,4}(?:(?:s|f|np|\.)\d{1,4}){0,3}$/

/** Returns whether the value of a variable, flag or field with this name cannot be a credential. */
export function isDescriptive(name: string, value: string): boolean {
  if (credentialName.test(name)) return false
  // A value such as "interface=eth1" has a name of its own.
  const [, innerName, innerValue = ''] = /^([a-z-]+)=(.*)$/s.exec(value) ?? []
  if (innerName) return isDescriptive(innerName, innerValue)
  const words = name.toLowerCase() === name || name.toUpperCase() === name ? name : name.replace(/(?<=[a-z])(?=[A-Z])/g, '-')
  const lastWord =
    words
      .toLowerCase()
      .replace(/[-_]name$/, '')
      .replace(/config-map$/, 'configmap')
      .split(/[-_./]/)
      .at(-1) ?? ''
  // The kubelet expands a reference such as $(POD_NAMESPACE), which reveals nothing.
  const expanded = value.replace(/\$\(\w+\)/g, 'name')
  return networkInterface.test(value) || (descriptiveName.test(lastWord) && identifier.test(expanded))
}
