name: Status names each line that serves another commit, until a later run replaces it
world: [{ vercel.project: { customEnvironments: [staging] } }]
policy:
  version: 1
  events: { push: [staging] }
  environments:
    staging:
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - &web {
      id: web,
      adapter: vercel,
      op: env,
      custom_environment: staging,
      environments: [staging],
      values: { WEB: one },
    }
  - &api {
      id: api,
      adapter: vercel,
      op: env,
      custom_environment: staging,
      environments: [staging],
      values: { API: one },
    }
steps:
  - main: true
  - main: true
    plan: [{ <<: *web, values: { WEB: two } }, { <<: *api, values: { API: two } }]
  - command: rollback --env staging --exclude api
    expect: { exit: 0, says: [Rolled back to, ": 1 updated, 1 line left out"] }
  - command: status
    expect: { says: [Rolled back from, Differs, "`api` has this commit’s changes.", "which is excluded", "!`web` has"] }
  - command: unhold staging
    as: robin
  - main: true
    plan: [{ <<: *web, values: { WEB: three } }, { <<: *api, values: { API: three } }]
    expect: { status: complete }
  - command: status
    expect: { says: [Released at, "!Differs"] }
  - main: true
    plan: [{ <<: *web, values: { WEB: four } }, { <<: *api, values: { API: three, NEW: one } }]
  - command: undo $run
    expect: { exit: 0 }
  - command: status
    expect: { says: [was undone at, Differs, "`web` has this commit’s changes.", "!`api` has"] }
