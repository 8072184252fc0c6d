name: A push waits until another run's lease expires
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
  - held: 10
    except: { leftovers: somebody else holds the lease, replay: it would wait for the lease }
  - push: true
    expect: { status: complete, tookOver: true }
