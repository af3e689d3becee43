registry: registry.example.com/harbor-ops
terminal: North Pier
kvPassword: example-tide-table
