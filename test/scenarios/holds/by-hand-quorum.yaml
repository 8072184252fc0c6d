name: Lifting a hold takes the quorum, counts each person once, and leaves out the authors
rules: [P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      required: 2
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - open: feat
    as: kim
  - comment: /lockkeeper hold too early
    as: robin
    expect: { comment: [is not merged, reject its plan] }
  - merge: true
    as: kim
  - command: hold prod --reason "Wrong region"
    expect: { code: ENV_UNKNOWN }
  - command: hold production --reason " ! "
    expect: { code: USAGE, says: [needs a reason] }
  - command: hold production --reason "Wrong region" --plan web
    expect: { code: PLAN_MISSING }
  - command: hold production --reason "Wrong region" --sha 1111111111111111111111111111111111111111
    expect: { code: COMMIT_NOT_PUSHED }
  - command: unhold production
    expect: { exit: 0, says: [production is not held] }
  - command: hold production --reason "Wrong region"
    as: kim
    expect: { exit: 0, writes: 0, says: [production is held, 2 approvers other than kim] }
  - command: unhold production
    as: kim
    expect: { code: NOT_AN_APPROVER, says: [may not lift it] }
  - command: unhold production
    as: robin
    expect: { exit: 0, says: [robin voted to lift it, 1 more approver] }
  - command: status
    expect: { says: [Blocked, Wrong region, robin voted to lift it] }
  - minutes: 1
  - comment: /lockkeeper unhold production soon
    as: alex
    expect: { comment: [was not accepted] }
  - comment: /lockkeeper unhold
    as: robin
    expect: { comment: [robin voted to lift it, 1 more approver] }
  - comment: /lockkeeper unhold --env production
    as: alex
    expect: { writes: 0, comment: ["Lifted by alex, robin", production is no longer held, still needs approval] }
