name: An edited seed says what it has not applied, until that is resolved
policy: { version: 1, events: { push: [] }, environments: { preview: { commands: {} } } }
plan:
  - &db { id: db, adapter: neon, op: branch }
  - &seed {
      id: seed,
      adapter: command,
      op: run,
      run: ./seed,
      once: true,
      env: &env { URL: { from: db.connection_string } },
    }
steps:
  - open: feat
  - push: true
    plan: [*db, { <<: *seed, run: ./seed all, env: { <<: *env, ROWS: many } }]
    expect: { ran: [], warnings: [{ says: the line and env.ROWS was not applied, hint: recreate seed }] }
  - { push: true, expect: { ran: [], warnings: [TOOL_WARNING] } }
  - push: true
    unheard: true
    plan:
      - *db
      - &logs { <<: *db, id: logs, name: logs }
      - &both { <<: *seed, env: { <<: *env, LOGS: { from: logs.connection_string } } }
  - { command: plan --pr 1, expect: { says: gained } }
  - { push: true, expect: &gained { ran: [], warnings: [{ says: gained }] } }
  - { comment: /lockkeeper recreate logs, expect: *gained }
  - push: true
    plan: [*db, *logs, *seed, { <<: *seed, id: own, env: { URL: { from: logs.connection_string } } }]
    expect: { lines: { seed: unchanged, own: applied }, warnings: [] }
  - push: true
    plan:
      [
        *db,
        *logs,
        { <<: *both, outputs: [id] },
        { id: env, adapter: vercel, op: env, values: { ID: { from: seed.id } } },
      ]
    expect: { ran: [], lines: { env: { code: OUTPUT_UNAVAILABLE, says: [after the command ran, duplicate rows] } } }
  - {
      comment: /lockkeeper recreate seed,
      expect: { status: complete, ran: ["~seed"], warnings: [{ says: a second time }] },
    }
  - { push: true, expect: { ran: [], warnings: [] } }
  - { command: plan --pr 1, expect: { says: later edits } }
  - { comment: /lockkeeper recreate logs, expect: { ran: ["~seed"], warnings: [{ says: also uses db }] } }
