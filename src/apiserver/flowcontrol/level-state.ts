import type { LevelShares, SeatLimits } from './limits.js'
import { PriorityLevel } from './priority-level.js'

export interface LevelState extends LevelShares, SeatLimits {
  readonly level: PriorityLevel
  smoothedDemand: number
  lastDemand: { average: number; deviation: number; peak: number }
}
