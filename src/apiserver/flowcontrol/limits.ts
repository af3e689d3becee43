/**
 * Computes the seats of each priority level (KEP-1040). The server's concurrency limit is divided by nominalConcurrencyShares. A level can
 * lend unused seats up to its lendablePercent and borrow up to its borrowingLimitPercent.
 */
export interface LevelShares {
  readonly shares: number
  readonly lendablePercent: number
  /** Undefined means no limit. */
  readonly borrowingLimitPercent?: number | undefined
  readonly isExempt: boolean
}

export interface SeatLimits {
  readonly nominal: number
  /** The nominal seats minus the lendable seats. */
  readonly least: number
  readonly most: number
}

export function seatLimits(levels: readonly LevelShares[], serverSeats: number): SeatLimits[] {
  const all = levels.reduce((sum, { shares }) => sum + shares, 0)
  return levels.map(({ shares, lendablePercent, borrowingLimitPercent, isExempt }) => {
    const nominal = all === 0 ? 0 : Math.ceil((serverSeats * shares) / all)
    const borrowed = borrowingLimitPercent === undefined ? serverSeats : Math.round((nominal * borrowingLimitPercent) / 100)
    return {
      nominal,
      least: nominal - Math.round((nominal * lendablePercent) / 100),
      most: isExempt ? Number.POSITIVE_INFINITY : nominal + borrowed,
    }
  })
}

/** The seats that a level's executing and waiting requests needed during the last period. */
export interface Demand {
  readonly peak: number
  /** See `smoothed`. */
  readonly smoothed: number
}

/** The weight of past demand. With this value, a burst affects the limits for several minutes. */
const memory = 0.977

/** Returns the smoothed demand, which rises immediately and decays slowly. */
export function smoothed(before: number, { average, deviation }: { readonly average: number; readonly deviation: number }): number {
  const envelope = average + deviation
  return Math.max(envelope, memory * before + (1 - memory) * envelope)
}

export interface Borrower extends SeatLimits, Demand {
  readonly isExempt: boolean
}

/**
 * Computes each level's seats for the next period. Exempt levels get their peak demand. Other levels get their demand up to their nominal
 * limit, and share the remainder in proportion to demand (max-min fairness).
 */
export function currentSeats(levels: readonly Borrower[]): { readonly seats: number[]; readonly fairFraction: number } {
  const floors = levels.map(({ isExempt, least, nominal, peak }) => Math.max(least, isExempt ? peak : Math.min(nominal, peak)))
  const sum = (of: (level: Borrower, index: number) => number) =>
    levels.reduce((total, level, index) => total + (level.isExempt ? 0 : of(level, index)), 0)
  const nominal = levels.reduce((total, level) => total + level.nominal, 0)
  const left = nominal - levels.reduce((total, { isExempt }, index) => total + (isExempt ? (floors[index] as number) : 0), 0)
  const leastSum = sum(({ least }) => least)
  const floorSum = sum((_, index) => floors[index] as number)
  const each = (of: (level: Borrower, floor: number) => number) =>
    levels.map((level, index) => (level.isExempt ? (floors[index] as number) : Math.round(of(level, floors[index] as number))))
  if (left <= floorSum) {
    const part = left <= leastSum ? 0 : (left - leastSum) / (floorSum - leastSum)
    return { seats: each(({ least }, floor) => least + part * (floor - least)), fairFraction: 0 }
  }
  const given = (fraction: number) => (level: Borrower, floor: number) =>
    Math.min(level.most, Math.max(floor, fraction * Math.max(floor, level.smoothed)))
  const fairFraction = rootOf((fraction) => sum((level, index) => given(fraction)(level, floors[index] as number)) - left)
  return { seats: each(given(fairFraction)), fairFraction }
}

const halvings = 50

/**
 * Finds the root of an increasing function by bisection. Returns a large number if there is none, as when no level needs the spare seats.
 */
function rootOf(rising: (value: number) => number): number {
  let high = 1
  while (rising(high) < 0 && high < 1e6) high *= 2
  let low = 0
  for (let i = 0; i < halvings; i++) {
    const middle = (low + high) / 2
    if (rising(middle) < 0) low = middle
    else high = middle
  }
  return high
}
