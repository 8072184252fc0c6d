name: A hotfix that was undone does not let its commit skip the order
rules: [P14]
policy:
  version: 1
  events: { push: [staging, production] }
  environments:
    production:
      after: { environment: staging, soak: 6h }
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
    staging: {}
plan:
  version: 1
  environments: [staging, production]
  providers: { neon: { project: calm-river-12345678 } }
  changes: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - main: true
  - command: apply --env production --branch main
  - { command: hotfix $run --reason outage, as: robin }
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - { command: undo $run, as: kim }
  - { command: approve $digest, as: robin, expect: { neon: [staging] } }
  - { command: apply --env production --branch main, expect: { code: PROMOTION_PENDING, neon: [staging] } }
