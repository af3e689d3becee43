#!/usr/bin/env node
// Runs `quorate kind`, for scripts that take the name of one executable, as in KIND=quorate-kind.

// The processes of a cluster are started with the script in argv[1], which must not add "kind" to their arguments.
process.argv.splice(1, 1, require.resolve('./quorate.js'), 'kind')
require('./quorate.js')
