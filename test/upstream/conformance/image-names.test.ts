import { expect, it } from 'vitest'
import { imageNamesIn } from './image-names.js'

const nameOf = imageNamesIn(`
		TestRegistry: "example.com/tests",
		MainRegistry:   "example.com",
	configs[WebPrev] = Config{list.TestRegistry, "web", "1.0"}
	configs[Web] = Config{list.TestRegistry, "web", "2.0-1"}
	configs[Idle] = Config{list.MainRegistry, "idle", "3"}
`)

it('joins the registry, name and tag of an image', () => {
  expect(['Web', 'WebPrev', 'Idle'].map(nameOf)).toEqual(['example.com/tests/web:2.0-1', 'example.com/tests/web:1.0', 'example.com/idle:3'])
})

it('rejects an image that the release does not have', () => {
  expect(() => nameOf('Removed')).toThrow('has no image Removed')
})
