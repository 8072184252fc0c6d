name: A command reports that the App was removed from the repository
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
  - edit: [{ github.install: { installed: false } }]
  - minutes: 120
  - command: apply
    expect: { exit: 1, code: CODE_HOST, says: not installed, writes: 0 }
