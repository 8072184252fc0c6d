name: An undo of a production command lists it, and has nothing to approve
rules: [I2]
policy:
  version: 1
  environments:
    production: { commands: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: app, adapter: command, op: run, run: ./deploy, destroy: ./remove, environments: [production] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete, ran: [./deploy] }
  - command: undo $run
    as: robin
    expect: { exit: 0, status: complete, ran: [], says: [1 update not undone, lockkeeper resource prune app] }
