name: A dead-lettered prepare step fails the run visibly
rules: [I11]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    down: { store: table, key: "LEDGER#db", times: 400 }
    except: { leftovers: the open work of a phase that was never entered stays until its TTL expires }
    expect: { status: failed, problem: INTERRUPTED }
