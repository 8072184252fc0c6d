name: runs, log and receipt describe a run without writing
rules: [I1]
plan: [{ id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }]
steps:
  - open: feat
    expect: { status: complete }
  - command: runs
    expect: { exit: 0, says: complete, requests: 0 }
  - command: log $run
    expect: { exit: 0, says: ["prepared: 1 line", "settled: complete"], requests: 0 }
  - command: receipt $run
    expect: { exit: 0, says: ["Clerk redirect https://feat.acme.example/", "1 resource managed"], requests: 0 }
  - command: receipt 0000000000
    expect: { exit: 2, code: NOT_FOUND, requests: 0 }
