name: The local CLI keeps an approval across an unrelated commit, and a rejection until it is retried
rules: [I7, P7]
host: machine
policy: { version: 1, environments: { production: { approve_on_pull_request: true } } }
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - { main: true, unheard: true }
  - command: apply --env production
    expect: { status: awaiting }
  - command: reject $digest
  - { main: true, files: { NOTES.md: one }, unheard: true }
  - minutes: 1
  - command: apply --env production
    expect: { status: rejected, says: lockkeeper run retry }
  - minutes: 1
  - command: retry $run
    expect: { status: awaiting }
  - command: unhold production
  - command: freeze production --until 1d --reason test
  - command: approve $digest
    expect: { writes: 0 }
  - { main: true, files: { NOTES.md: two }, unheard: true }
  - minutes: 1
  - command: apply --env production
  - command: unfreeze production
    expect: { neon: [live] }
