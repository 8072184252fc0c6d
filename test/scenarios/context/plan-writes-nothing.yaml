name: A plan writes nothing, takes no lease and leaves no ledger
rules: [I4]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { URL: { from: db.connection_string } } }
steps:
  - open: feat
    unheard: true
  - command: plan
    expect: { exit: 0, lines: { db: create, env: { status: "~", waitingOn: db } }, writes: 0, managed: 0, ledger: {} }
