/** The table of tasks. Each row imports its code only when it runs, because `init` and `join` need only the units. */
import type { Task } from './task.js'

export const tasks: readonly Task[] = []
