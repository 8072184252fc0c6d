name: Scheduled scans resume when access returns
rules: [P6]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      drift: { enabled: true, schedule: 1h }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - main: true
  - command: approve $digest
    as: robin
  - schedule: 120
    except: { replay: the delayed scan starts when its message is repeated after access has returned }
    chaos: [{ provider: github, on: ["GET /repos/*/*", "GET /repos/**"], times: 1000, fail: { status: 404 } }]
  - schedule: 15
    expect: { kind: drift, status: complete }
