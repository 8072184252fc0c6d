name: After a crash before queuing its lines, the controller queues them on retry
rules: [I11, P2]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    fault: { of: queues.lines, is: before }
    expect: { status: complete, writes: 2 }
