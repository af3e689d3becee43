/**
 * Links of what is seen through a proxy subresource: a page that says `/style.css` means its own server, and the browser would ask the API
 * server. Absolute paths, and URLs of the server behind, are put below the proxy's own path; all else stays as it is, byte by byte.
 */
export type Relink = (link: string) => string

/** `prefix`: the proxy's path, up to and with "/proxy". `hosts`: as whom the server behind may name itself, each "host:port". */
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
/** Elements whose content is text, whatever it looks like. */
const textElements = new Set(['iframe', 'noembed', 'noframes', 'script', 'style', 'textarea', 'title', 'xmp'])

/** `page` has a character for each byte, so that no encoding is taken apart. Takes time in proportion to its length. */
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

/** Behind the next `text`; what does not end goes on to the end of the page. */
function endOf(page: string, text: string, from: number): number {
  const at = page.indexOf(text, from)
  return at < 0 ? page.length + 1 : at + text.length
}
