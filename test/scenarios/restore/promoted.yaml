name: A restore keeps the database that the promoted deployment uses
rules: [I2]
settings: { vercel: { outcome: READY, outcomeMs: 60000 } }
plan:
  - { id: db, adapter: neon, op: branch, name: one }
  - { id: env, adapter: vercel, op: env, values: { URL: { from: db.connection_string } } }
  - { id: live, adapter: vercel, op: promote, environments: [production], depends_on: [env] }
steps:
  - main: true
  - command: approve $digest
    as: robin
  - main: true
    plan:
      - { id: db, adapter: neon, op: branch, name: two }
      - { id: env, adapter: vercel, op: env, values: { URL: { from: db.connection_string } } }
      - { id: live, adapter: vercel, op: promote, environments: [production], depends_on: [env] }
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: undo $run --restore
    as: kim
    expect:
      status: awaiting
      lines:
        db: { status: unchanged, notes: { leaves: ~promoted deployment may use it } }
        live: { notes: { leaves: ~staged rebuild } }
  - command: approve $digest
    as: robin
    expect:
      status: complete
      neon: [one, two]
      kept: [~the promoted deployment may use it]
      report: { next: [{ verb: undo, first: promote the rebuild }] }
      lines: { env: { notes: { restored: ~URL } }, live: { notes: { unrestored: ~staged rebuild } } }
  - main: true
    plan:
      version: 1
      rollback: restore
      changes:
        - { id: db, adapter: neon, op: branch, name: three }
        - { id: env, adapter: vercel, op: env, values: { URL: { from: db.connection_string } } }
        - { id: live, adapter: vercel, op: promote, environments: [production], depends_on: [env] }
        - { id: cb, adapter: clerk, op: redirect_allow, url: https://acme.example/next, depends_on: [live] }
  - command: approve $digest
    as: robin
    chaos: [{ provider: clerk, on: POST /redirect_urls, fail: { status: 422, message: no } }]
    expect:
      status: failed
      lines: { db: applied, env: rolled_back }
      neon: [one, three, two]
      kept: [~the promoted deployment may use it]
      report: { next: [{ verb: undo, first: promote the rebuild }] }
  - command: undo $run
    as: kim
  - command: approve $digest
    as: robin
    expect: { status: complete, neon: [one, two], notUndone: [] }
