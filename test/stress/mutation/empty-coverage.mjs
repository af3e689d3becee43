// A setup file. If no test reaches a mutant, Stryker takes the coverage for unknown, and would run all tests for each mutant.
import { inject } from 'vitest'

globalThis[inject('globalNamespace')].mutantCoverage ??= { static: {}, perTest: {} }
