import { expect, test } from 'vitest'
import { relinkBelow, relinkPage } from './page-links.js'

const proxy = '/api/v1/namespaces/a/services/web:80/proxy'
const relink = relinkBelow(proxy, ['10.0.0.1:80'])

test("prefixes only absolute paths and the backend's own URLs with the proxy path", () => {
  expect(relink('/x?y=/z#a')).toBe(`${proxy}/x?y=/z#a`)
  expect(relink('http://10.0.0.1:80/x')).toBe(`${proxy}/x`)
  for (const link of ['x/y', '?a=/b', '#top', '', 'https://example.com/x', '//example.com/x', 'data:,/x', `${proxy}/x`])
    expect(relink(link)).toBe(link)
})

test('rewrites links only inside tags, with any quoting style', () => {
  const cases = {
    '<a href="/x">/y</a>': `<a href="${proxy}/x">/y</a>`,
    "<IMG alt='/n' SRC = '/x' /><form action=/f>": `<IMG alt='/n' SRC = '${proxy}/x' /><form action=${proxy}/f>`,
    '<!-- <a href="/x"> --><script src="/s">"<a href=\'/x\'>"</script><a href="/x">': `<!-- <a href="/x"> --><script src="${proxy}/s">"<a href='/x'>"</script><a href="${proxy}/x">`,
    '1 < 2 <a title="> href=/x" href="/x">': `1 < 2 <a title="> href=/x" href="${proxy}/x">`,
  }
  for (const [page, wanted] of Object.entries(cases)) expect(relinkPage(page, relink)).toBe(wanted)
})

test('preserves a page that is truncated at any position', () => {
  const page = '<p class="a"><a href="/x">text</a><!-- b --><style>c</style>'
  for (let length = 0; length < page.length; length++) expect(relinkPage(page.slice(0, length), (link) => link)).toBe(page.slice(0, length))
})

test('handles large malformed pages', () => {
  let asked = 0
  for (const part of ['<a ', '<a href="', '<!--', '<a a=', '< ', '<script>', ' = ', "<a '"])
    relinkPage(part.repeat(200_000), (link) => {
      asked++
      return link
    })
  expect(asked).toBeGreaterThan(0)
})
