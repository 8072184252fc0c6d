name: A rejection with a reason counts, and every channel shows the reason
rules: [P7]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, slack: U0000ROBIN }, { github: alex }]
      slack: { channel: C0RELEASES }
plan:
  - { id: env, adapter: vercel, op: env, values: { MODE: risky } }
steps:
  - open: feat
  - merge: true
  - comment: /lockkeeper reject
    as: robin
    expect: { runs: [], comment: [needs a plan digest, "plan `main` in `production`"] }
  - comment: /lockkeeper CANCEL
    as: robin
    expect: { runs: [], comment: [needs a run id, "plan `main` in `production`"] }
  - comment: "To release it, write\n/lockkeeper approve $digest"
    as: robin
    expect: { runs: [], writes: 0, comment: start of a new comment }
  - comment: "/Lockkeeper Reject $digest this breaks checkout\nsee postgres://app:reasonCanary77@db.example/shop"
    as: robin
    twice: true
    expect:
      status: rejected
      writes: 0
      report:
        { decisions: [{ person: robin, reason: "this breaks checkout see postgres://app:[REDACTED]@db.example/shop" }] }
      check: { says: this breaks checkout }
      card: [this breaks checkout, "!reasonCanary77"]
  - command: receipt $run
    expect: { says: [this breaks checkout] }
