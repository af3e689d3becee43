/**
 * Rewrites the links in proxied pages. Otherwise, a browser would request `/style.css` from the API server instead of the backend. Absolute
 * paths and the backend's own URLs get the proxy path as a prefix, and all other bytes stay the same.
 */
export type Relink = (link: string) => string

/** `prefix` is the path up to and including "/proxy". `hosts` lists the "host:port" values that refer to the backend. */
export function relinkBelow(prefix: string, hosts: readonly string[]): Relink {
  return (link) => {
    const [, host, path = ''] = /^(?:(?:https?:)?\/\/([^/?#]*))?(.*)$/is.exec(link) ?? []
    if (!path.startsWith('/') || (host !== undefined && !hosts.includes(host))) return link
    return path.startsWith(prefix) ? path : prefix + path
  }
}

/** Attributes of HTML whose value is a URL. */
const linkAttributes = new Set([
  'action',
  'background',
  'cite',
  'classid',
  'codebase',
  'data',
  'formaction',
  'href',
  'icon',
  'longdesc',
  'manifest',
  'poster',
  'profile',
  'src',
  'usemap',
])
/** Elements whose content is raw text instead of markup. */
const textElements = new Set(['iframe', 'noembed', 'noframes', 'script', 'style', 'textarea', 'title', 'xmp'])

/** Rewrites a page in linear time. `page` must be decoded as Latin-1, which preserves the bytes of any encoding. */
export function relinkPage(page: string, relink: Relink): string {
  const begin = /<!--|<([a-z][^\s/>]*)/gi
  let written = ''
  let writtenTo = 0
  const take = (pattern: RegExp, at: number) => {
    pattern.lastIndex = at
    return pattern.exec(page)?.[0] ?? ''
  }
  for (let found = begin.exec(page); found; found = begin.exec(page)) {
    const element = found[1]?.toLowerCase()
    let at = begin.lastIndex
    if (element === undefined) at = endOf(page, '-->', at)
    else
      for (;;) {
        at += take(/[\s/=]*/y, at).length
        const name = take(/[^\s/>=]+/y, at)
        if (name === '') break
        at += name.length
        const equals = take(/\s*=\s*/y, at)
        if (equals === '') continue
        at += equals.length
        const quote = page[at] === '"' || page[at] === "'" ? (page[at] as string) : ''
        const from = at + quote.length
        const to = quote ? endOf(page, quote, from) - 1 : from + take(/[^\s>]*/y, from).length
        at = to + quote.length
        if (!linkAttributes.has(name.toLowerCase())) continue
        written += page.slice(writtenTo, from) + relink(page.slice(from, to))
        writtenTo = to
      }
    if (element !== undefined && textElements.has(element)) {
      const end = new RegExp(`</${element}`, 'gi')
      end.lastIndex = at
      at = end.exec(page)?.index ?? page.length
    }
    begin.lastIndex = at
  }
  return written + page.slice(writtenTo)
}

/** Returns the index after the next `text`, or an index past the end if there is none. */
function endOf(page: string, text: string, from: number): number {
  const at = page.indexOf(text, from)
  return at < 0 ? page.length + 1 : at + text.length
}
