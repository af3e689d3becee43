const { withCluster } = require('quorate')
const { options, passes, fails } = require('./bodies.cjs')

test('passes', withCluster(options, passes), 60_000)
test('fails', withCluster(fails), 60_000)
