name: After a crash, a Vercel promotion is not repeated and automatic promotion is turned off again
rules: [P4, P8]
settings: { vercel: { builds: never, outcome: READY } }
plan: [{ id: release, adapter: vercel, op: promote }]
steps:
  - main: true
    expect:
      { status: awaiting, warnings: [GATE_BYPASSED], lines: { release: { changes: turning automatic promotion off } } }
  - command: approve $digest
    as: robin
    fault: { of: provider.fetch, line: release, after: 11, is: after }
    expect:
      writes: [PATCH /v9/projects/*, POST /**/deployments, POST /**/promote/*, PATCH /v9/projects/*]
      status: complete
      says: [so later commits wait, "!Auto-assign"]
      live: { code: tip, automatic: false }
