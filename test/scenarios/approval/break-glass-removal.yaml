name: Break-glass approval also works for a removal
rules: [I7]
plan: [{ id: db, adapter: neon, op: branch, name: live }]
steps:
  - main: true
    as: kim
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: destroy --env production --branch main
    as: kim
    expect: { status: awaiting }
  - command: approve $digest
    as: robin
    unheard: true
  - schedule: 15
    chaos: [{ provider: github, on: ["GET /**", "POST /**", "PATCH /**"], times: 1000, fail: { status: 502 } }]
    except: { replay: GitHub is unavailable for the redelivery }
    expect: { status: complete, neon: [], report: { head: unverified }, log: ["the glass was broken"] }
