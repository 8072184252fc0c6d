name: A rollback does not pretend to undo a command that succeeded
policy:
  version: 1
  environments:
    preview: { commands: {} }
    production:
      {
        commands: {},
        approvers:
          [
            { github: robin, aws: "arn:aws:iam::111122223333:user/robin" },
            { github: kim, aws: "arn:aws:iam::111122223333:user/kim" },
          ],
      }
plan:
  - { id: migrate, adapter: command, op: run, run: ./migrate, destroy: ./drop, when_changed: [] }
  - { id: db, adapter: neon, op: branch, depends_on: [migrate] }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 400 } }]
    expect:
      { status: failed, lines: { migrate: applied }, ran: [./migrate], notUndone: [command ./migrate (it was run)] }
  - push: true
    expect: { status: complete, ran: [] }
