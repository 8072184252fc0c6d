name: A message resent after a lost response has no duplicate effect
rules: [I10, I11]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [db] }
steps:
  - open: feat
    fault: { of: queues.lines, is: lost }
    expect: { status: complete, writes: 3 }
