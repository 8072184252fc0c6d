name: Removing a preview does not run its destroy command on a database that production has taken
policy:
  version: 1
  environments:
    preview: { commands: {} }
    production:
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - { id: orders, adapter: neon, op: branch, name: orders }
  - { id: own, adapter: neon, op: branch, name: own, environments: [preview] }
  - { id: moved, adapter: neon, op: branch, name: moved, environments: [preview] }
  - &seed
    id: seed-orders
    adapter: command
    op: run
    environments: [preview]
    run: [seed]
    destroy: [wipe-orders]
    env: { URL: { from: orders.connection_string } }
  - { <<: *seed, id: seed-moved, destroy: [wipe-moved], env: { URL: { from: moved.connection_string } } }
  - <<: *seed
    id: seed-own
    destroy: [wipe-own]
    env: { URL: { from: own.connection_string } }
    outputs: { login: { sensitive: true } }
steps:
  - open: feat
    expect: { status: complete }
  - command: exec --with LOGIN=seed-own.login -- psql
    expect: { exit: 0, says: psql got LOGIN, ran: [] }
  - command: apply --env production
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - edit: [{ neon.rename: { branch: moved, to: live } }]
  - command: destroy
    expect:
      status: complete
      ran: ["~wipe-own"]
      kept: ["~Neon branch orders", "~line moved was renamed", "~line orders belongs to pr-1 (production)"]
      says: was not run
