name: A local exec works after an apply, and is refused in a protected environment
host: machine
policy: { version: 1, environments: { preview: { commands: {} }, staging: { protected: true } } }
plan:
  version: 1
  environments: [preview, staging]
  providers: { neon: { project: calm-river-12345678 } }
  changes:
    - { id: db, adapter: neon, op: branch }
    - {
        id: seed,
        adapter: command,
        op: run,
        run: [seed],
        outputs: { login: { sensitive: true } },
        environments: [preview],
      }
steps:
  - command: exec --with URL=db.connection_string -- psql
    expect: { code: OUTPUT_UNAVAILABLE, writes: 0 }
  - command: apply
  - command: exec --with URL=db.connection_string -- psql
    expect: { exit: 0, says: "psql got URL: a URL with a password" }
  - main: true
    files: { notes.md: edited }
  - command: plan
    expect: { lines: { seed: run } }
  - command: exec --with LOGIN=seed.login -- psql
    expect: { exit: 0, says: psql got LOGIN, ran: [] }
  - command: exec --with URL=db.connection_string --env staging -- psql
    expect: { exit: 2, code: POLICY_DENIED, requests: 0 }
