/** Returns a device's attribute or capacity. A name without a domain belongs to the driver's domain, and the qualified entry wins. */
export function lookUpQualified<T>(members: Readonly<Record<string, T>>, name: string, driver: string): T | undefined {
  const prefix = `${driver}/`
  const short = name.startsWith(prefix) ? name.slice(prefix.length) : name
  const key = (short.includes('/') ? [name] : [prefix + short, short]).find((each) => Object.hasOwn(members, each))
  return key === undefined ? undefined : members[key]
}
