import { describe, expect, it } from 'vitest'
import { type Borrower, currentSeats, seatLimits, smoothed } from './limits.js'

describe('seats of priority levels (KEP-1040)', () => {
  it('are divided by nominalConcurrencyShares, with lending and borrowing limits', () => {
    const share = (shares: number, lendablePercent: number, borrowingLimitPercent?: number) => {
      return { shares, lendablePercent, borrowingLimitPercent, isExempt: false }
    }
    // The default levels have 245 shares in total, and the default server has 600 seats.
    const [catchAll, nodeHigh, workloadLow] = seatLimits([share(5, 0, 0), share(40, 25), share(100, 90), share(100, 0)], 600)
    expect(catchAll).toEqual({ nominal: 13, least: 13, most: 13 })
    expect(nodeHigh).toEqual({ nominal: 98, least: 73, most: 698 })
    expect(workloadLow).toEqual({ nominal: 245, least: 24, most: 845 })
  })

  const level = (nominal: number, wanted: number, more: Partial<Borrower> = {}): Borrower => {
    return { nominal, least: nominal / 2, most: nominal * 3, peak: wanted, smoothed: wanted, isExempt: false, ...more }
  }

  it("follow demand, but never fall below a level's lower limit", () => {
    const { seats } = currentSeats([level(100, 300), level(100, 0), level(100, 60)])
    expect(seats.reduce((a, b) => a + b)).toBeGreaterThanOrEqual(299)
    expect(seats[0]).toBeGreaterThan(150)
    expect(seats[1]).toBe(50)
    expect(seats[2]).toBeGreaterThanOrEqual(60)
  })

  it('return to the lender as soon as it needs them', () => {
    expect(currentSeats([level(100, 300), level(100, 100), level(100, 100)]).seats).toEqual([100, 100, 100])
  })

  it('go to exempt levels first, down to the lower limits of the others', () => {
    const exempt = level(0, 120, { isExempt: true, least: 0, most: Number.POSITIVE_INFINITY })
    expect(currentSeats([exempt, level(100, 100), level(100, 100)]).seats).toEqual([120, 50, 50])
  })

  it('follow rising demand immediately and falling demand slowly', () => {
    expect(smoothed(10, { average: 40, deviation: 5 })).toBe(45)
    expect(smoothed(45, { average: 0, deviation: 0 })).toBeCloseTo(44, 0)
  })
})
