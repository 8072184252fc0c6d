name: The receipt notes a --local run in a repository that has an installation
host: machine
policy: { version: 1, stack: lockkeeper }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    unheard: true
  - command: apply --local
    expect: { exit: 0, status: complete, warnings: [{ code: STACK_BYPASSED, says: lockkeeper }] }
