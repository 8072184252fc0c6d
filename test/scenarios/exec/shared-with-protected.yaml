name: exec refuses a resource once an environment that uses it is protected, or production owns it
policy:
  version: 1
  environments:
    staging: {}
    production: &people
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  version: 1
  environments: [preview, staging, production]
  providers: { neon: { project: calm-river-12345678 } }
  changes:
    - { id: reports, adapter: neon, op: branch, name: reports, environments: [preview, staging] }
    - { id: orders, adapter: neon, op: branch, name: orders, environments: [preview, production] }
steps:
  - open: feat
  - command: apply --env staging
  - command: exec --with A=reports.connection_string --with B=orders.connection_string -- psql
    expect: { exit: 0 }
  - command: apply --env production
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: exec --with URL=orders.connection_string -- psql
    expect: { problem: { code: PRODUCTION_OUTPUT, says: "belongs to pr-1 (production), which is protected" } }
  - policy: { version: 1, environments: { staging: { protected: true }, production: *people } }
    unheard: true
  - command: exec --with URL=reports.connection_string -- psql
    on: feat
    expect: { problem: { code: PRODUCTION_OUTPUT, says: "is used by pr-1 (staging), which is protected" } }
