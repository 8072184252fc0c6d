name: An author cannot hotfix their unreleased change through a colleague's merge
rules: [P7, P14]
policy:
  version: 1
  events: { pull_request: [], push: [staging, production] }
  environments:
    staging: {}
    production:
      after: { environment: staging, soak: 6h }
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  version: 1
  environments: [staging, production]
  providers: { neon: { project: calm-river-12345678 } }
  changes: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - main: { author: kim }
    as: kim
  - main: { author: alex }
    as: alex
    files: { NOTES.md: unrelated }
  - command: apply --env production --branch main
    as: alex
  - command: hotfix $run --reason outage
    as: kim
    expect: { code: NOT_AN_APPROVER, says: an earlier change }
  - command: hotfix $run --reason outage
    as: robin
  - command: approve $digest
    as: robin
    expect: { status: complete, neon: [production, staging] }
