name: An orphan that is declared again while its prune waits for approval is not pruned
rules: [I13, I7]
plan: &plan
  - { id: reports, adapter: neon, op: branch, name: reports }
steps:
  - main: true
    plan: *plan
  - command: approve $digest
    as: robin
  - main: true
    plan: []
  - command: prune reports --env production
    on: main
    as: robin
    expect: { status: awaiting }
  - main: true
    plan: *plan
    unheard: true
  - command: approve $digest
    on: main
    as: alex
    expect: { status: failed, neon: [reports], lines: { reports: { code: RESOURCE_IN_USE } } }
