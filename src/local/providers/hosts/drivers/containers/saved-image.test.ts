import { expect, it } from 'vitest'
import { imageContract } from '../../../../engine/node-image/prebuilt.js'
import { imageForSaved } from './saved-image.js'

const saved = { imageId: `sha256:${'a'.repeat(64)}`, prebuiltImage: 'registry.invalid/named:1' }
const nodeLabels = { [imageContract.label]: imageContract.version }

/** `Labels` are those of the image with the saved ID, if the engine has one. */
async function choose(options: object, Labels?: object) {
  const [pulled, messages] = [[], []]
  const run = async () =>
    Labels
      ? { code: 0, stdout: JSON.stringify([{ Id: saved.imageId, Architecture: 'amd64', Config: { Labels } }]), stderr: '' }
      : { code: 1, stdout: '', stderr: 'No such image' }
  async function provide(prebuilt?: string) {
    if (prebuilt) pulled.push(prebuilt)
    return prebuilt ?? 'new'
  }
  const progress = { done: (text: string) => messages.push(text) }
  const chosen = await imageForSaved({ run }, saved, { architecture: 'amd64', variant: 'full', progress, ...options }, provide)
  return { ...chosen, pulled, messages: messages.join('\n') }
}

it("neither pulls nor stores the file's image without --trust, and says how to get it", async () => {
  const messages = expect.stringMatching(/^Warning: .*the image registry.invalid\/named:1.*--node-image\.\nUsing another node image/)
  await expect(choose({})).rejects.toThrow('does not pull without your consent')
  expect(await choose({ bestEffort: true })).toEqual({ image: 'new', prebuiltImage: undefined, pulled: [], messages })
})

it("pulls the file's image with --trust", async () => {
  const { prebuiltImage } = saved
  expect(await choose({ trust: true })).toMatchObject({ image: prebuiltImage, prebuiltImage, pulled: [prebuiltImage] })
})

it.each([undefined, true])("uses the saved lab's image if the engine has it (trust: %s)", async (trust) => {
  const prebuiltImage = trust && saved.prebuiltImage
  expect(await choose({ trust }, nodeLabels)).toEqual({ image: saved.imageId, prebuiltImage, pulled: [], messages: '' })
})

it.each([{}, { [imageContract.label]: '0' }])('does not run an image with the saved ID and the labels %j', async (labels) => {
  expect(await choose({ bestEffort: true }, labels)).toMatchObject({ image: 'new', pulled: [] })
})

it('prefers --node-image', async () => {
  const prebuilt = 'registry.invalid/own:1'
  expect(await choose({ prebuilt, trust: true }, nodeLabels)).toMatchObject({
    image: prebuilt,
    prebuiltImage: prebuilt,
    pulled: [prebuilt],
  })
})
