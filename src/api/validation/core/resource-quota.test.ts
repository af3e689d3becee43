import { testValidation } from '../testdata/table.js'

const quota = (pods: string) => ({ spec: { hard: { pods } } })

testValidation(
  '/resourcequotas',
  [
    ['a fraction that is stored', quota('1.5')],
    ['a new fraction', quota('2.5'), 'Invalid spec.hard[pods]'],
  ],
  quota('1500m'),
)
