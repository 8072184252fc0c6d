name: Break-glass relies on the checks that had passed before the outage, and on no others
rules: [P18]
policy:
  version: 1
  environments:
    production:
      wait_for: [test]
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - main: true
  - ciCheck: { name: test }
  - command: approve $digest
    as: robin
    unheard: true
  - schedule: 15
    chaos: [{ provider: github, on: ["GET /**", "POST /**", "PATCH /**"], times: 1000, fail: { status: 502 } }]
    except: { replay: GitHub is unavailable for the redelivery }
    expect: { status: complete, report: { head: unverified } }
  - schedule: 15
  - main: true
    plan: [{ id: more, adapter: neon, op: branch, name: more }]
  - ciCheck: { name: test }
  - ciCheck: { name: test, state: in_progress }
  - command: approve $digest
    as: robin
  - schedule: 15
    chaos: [{ provider: github, on: GET /repos/*/*/commits/*/statuses, times: 60, fail: { status: 502 } }]
    expect: { status: guarding, writes: 0, log: "!the glass was broken" }
