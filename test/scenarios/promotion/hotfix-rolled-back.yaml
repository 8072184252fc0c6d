name: A rollback needs no soak, and the hotfix that it took back then does
rules: [P14, P19]
policy: &policy
  version: 1
  events: { push: [staging, production] }
  environments:
    production:
      approvers: &approvers
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
    staging: {}
plan: &plan
  version: 1
  environments: [staging, production]
  providers: { vercel: { project: prj_Qm4tT8cVb2XyLw6RkZs1HdNf3PaE } }
  changes: [&mode { id: mode, adapter: vercel, op: env, environments: [production], values: { MODE: good } }]
steps:
  - main: true
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - policy:
      <<: *policy
      environments: { production: { after: { environment: staging, soak: 6h }, approvers: *approvers }, staging: {} }
  - main: true
    plan: { <<: *plan, changes: [{ <<: *mode, values: { MODE: faulty } }] }
  - command: apply --env production --branch main
  - { command: hotfix $run --reason outage, as: robin }
  - { command: approve $digest, as: robin, expect: { vercel: { MODE@production: faulty } } }
  - { command: rollback --env production, as: kim, expect: { status: awaiting } }
  - { command: status --env production, expect: { says: [Rollback, "!is refused"] } }
  - { command: approve $digest, as: robin, expect: { vercel: { MODE@production: good } } }
  - { command: apply --env production --branch main, expect: { code: PROMOTION_PENDING } }
