import { expect, it } from 'vitest'
import { stackedPicture } from '../testdata/stacked-picture.js'
import { currentMargin } from './margin.js'

it('states no margin while requests to the API fail, although the hosts are healthy', () => {
  expect(currentMargin(stackedPicture()).level).toBe('tolerant')
  expect(currentMargin(stackedPicture({}, 0, 'down'))).toMatchObject({
    level: 'down',
    sentence: expect.stringContaining('requests to the API fail'),
  })
})
