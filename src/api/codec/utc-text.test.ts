import { expect, it } from 'vitest'
import { utcText } from './utc-text.js'

it.each(['0000-01-01T00:00:00', '0987-06-05T04:03:02', '1969-12-31T23:59:59', '2024-02-29T10:10:10', '9999-12-31T23:59:59'])(
  'formats %s',
  (text) => expect(utcText(Date.parse(`${text}Z`) / 1000)).toBe(text),
)
