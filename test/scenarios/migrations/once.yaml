name: A seed runs once per database, across a pull request, a new password and a rename
policy:
  version: 1
  events: { push: [] }
  environments:
    preview: { commands: {} }
    production:
      commands: {}
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
plan:
  - &db { id: db, adapter: neon, op: branch, name: shop }
  - &seed { id: seed, adapter: command, op: run, run: ./seed, once: true, env: { URL: { from: db.connection_string } } }
steps:
  - { open: feat, unheard: true }
  - { command: apply --branch feat, expect: { scope: branch-feat, ran: ["~seed"] } }
  - { push: true, expect: { scope: pr-1, status: complete, ran: [] } }
  - edit: [{ neon.rotate: { branch: shop } }]
  - { push: true, expect: { status: complete, ran: [], warnings: [] } }
  - push: true
    plan: [{ <<: *db, id: data }, { <<: *seed, id: fill, env: { URL: { from: data.connection_string } } }]
    expect: { status: complete, ran: [] }
  - { comment: /lockkeeper recreate data, expect: { status: complete, ran: ["~seed"] } }
  - push: true
    unheard: true
    plan: [{ <<: *db, id: data }, { <<: *seed, id: load, run: ./load, env: { URL: { from: data.connection_string } } }]
  - { command: plan --pr 1, expect: { ran: [], says: the removed line fill } }
  - { push: true, expect: { ran: ["~load"], warnings: [TOOL_WARNING] } }
  - { comment: /lockkeeper recreate data, expect: { ran: ["~load"], warnings: [] } }
  - push: true
    unheard: true
    plan:
      - { <<: *db, id: data }
      - { <<: *seed, id: first, run: ./load, env: { URL: { from: data.connection_string } } }
      - { <<: *seed, id: load, run: ./more, env: { URL: { from: data.connection_string } } }
  - { command: plan --pr 1, expect: { ran: [], says: already ran as load } }
  - { push: true, expect: { ran: [], lines: { first: { code: PLAN_INVALID } } } }
  - push: true
    plan:
      - { <<: *db, id: data }
      - { <<: *seed, id: first, run: ./load, env: { URL: { from: data.connection_string } } }
      - { <<: *seed, id: more, run: ./more, env: { URL: { from: data.connection_string } } }
    expect: { status: complete, ran: ["~more"] }
  - push: true
    plan:
      - { <<: *db, id: data }
      - { <<: *seed, id: first, run: ./load, env: { URL: { from: data.connection_string }, SET: b } }
      - { <<: *seed, id: again, run: ./load, env: { URL: { from: data.connection_string } } }
    expect: { ran: [], lines: { again: { code: PLAN_INVALID } } }
  - { comment: /lockkeeper recreate again, expect: { status: complete, ran: ["~load"] } }
