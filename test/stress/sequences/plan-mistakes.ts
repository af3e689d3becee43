/** The mistakes of operators, as short stories. Each starts on a healthy cluster and is followed by a repair. */
import type { Shape } from './shape.js'

type Pick = <T>(items: readonly T[]) => T

/** A running API server looks for a replacement every five seconds. */
const untilFenced = 'wait 6'

/**
 * Sometimes gives a `restore` or `recover` step a wrong clock. TLS keeps the real one, so a certificate that the command creates is valid
 * only if its clock is less than five minutes ahead. `up` also rejects a clock that is behind the cluster's CA.
 */
export function withAnyClock(step: string, pick: Pick): string {
  return step + pick(['', ' --clock=0.05', step.includes('-on ') ? ' --clock=-24' : ' --clock=-0.05'])
}

/** `members` is in random order. */
export function mistakes(shape: Shape, members: readonly string[], pick: Pick): string[][] {
  return shape.isLab ? labMistakes(shape, members, pick) : localMistakes(members, pick)
}

function localMistakes([one]: readonly string[], pick: Pick): string[][] {
  return [
    ['save', `${pick(['kill', 'pause'])} ${one}`, 'restore --no-force', 'recover'],
    ['save', 'test-backup', 'restore --no-force'],
    ['save', withAnyClock('restore', pick), withAnyClock('restore', pick)],
    ['save', `restore --kill-after=${pick([0.5, 1, 1.5, 2.5])}`],
    // A local member cannot rejoin, so the doctor advises a new snapshot and its restore.
    [`copy-disk ${one}`, ...pick([['wait 2'], ['save', 'restore']]), `return-disk ${one}`, 'wait 2', 'save', 'restore'],
  ]
}

function labMistakes({ isExternal, controlPlanes }: Shape, [one, other]: readonly string[], pick: Pick): string[][] {
  const restore = `restore-on ${one}`
  const afterTakeover = [`save-on ${isExternal ? pick([other, ...controlPlanes]) : other}`, ...pick([[], [`unfence ${other}`]])]
  const again = pick([restore, `${restore} --no-force`, `restore-on ${other}`])
  return [
    ['save', `test-backup ${other}`, `damage ${one}`, `${restore} --no-force`, `recover-on ${one}`, untilFenced],
    ['save', `damage ${one}`, withAnyClock(restore, pick), ...afterTakeover],
    ['save', `retire ${one}`, `test-backup ${one}`, restore, untilFenced],
    ['save', withAnyClock(restore, pick), withAnyClock(again, pick)],
    ['save', `${restore} --kill-after=${pick([1, 2, 3, 5])}`],
    ['save', `partition ${one}`, withAnyClock(pick([restore, `${restore} --no-force`]), pick), 'wait 2', 'heal', ...afterTakeover],
    [`copy-disk ${one}`, ...pick([['wait 2'], ['save', `restore-on ${other}`, 'repair']]), `return-disk ${one}`, untilFenced],
  ]
}
