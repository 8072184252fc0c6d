name: A local command stops at a held lease and shows its holder and expiry
host: machine
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    unheard: true
  - held: 10
    except: { leftovers: somebody else holds the lease, replay: it would wait for the lease }
  - command: apply
    expect: { exit: 3, code: LOCK_HELD, says: [somebody-else, "2026-02-02"], writes: 0 }
  - command: plan
    expect: { exit: 0, lines: { db: create }, writes: 0 }
