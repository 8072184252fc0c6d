name: While GitHub is unavailable, a mapped AWS principal can approve, and the receipt, comment and alarm report it
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - open: feat
  - merge: true
    expect: { runs: [complete, awaiting] }
  - command: approve $digest
    as: robin
    unheard: true
  - schedule: 15
    chaos: [{ provider: github, on: ["GET /**", "POST /**", "PATCH /**"], times: 1000, fail: { status: 502 } }]
    except: { replay: GitHub is unavailable for the redelivery }
    expect:
      status: complete
      neon: [production]
      report: { head: unverified, decisions: [{ verdict: approve, person: robin, standing: verified, through: aws }] }
      warnings: [HEAD_UNVERIFIED]
      log: ["the glass was broken"]
  - schedule: 15
    expect: { check: success, comment: [HEAD_UNVERIFIED, "robin approved"], writes: 0 }
