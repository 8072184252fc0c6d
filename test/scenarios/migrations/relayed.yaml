name: A reset counts behind a command’s output if the address proves it, and warns otherwise
policy: { version: 1, events: { push: [] }, environments: { preview: { commands: {} } } }
plan:
  - &db { id: db, adapter: neon, op: branch, reset_on: one }
  - &url
    id: url
    adapter: command
    op: run
    run: ./url
    env: { DIRECT: { from: db.connection_string }, PROXY: { secret: env://PROXY } }
    outputs: { url: { sensitive: true } }
  - &migrate {
      id: migrate,
      adapter: command,
      op: run,
      run: ./migrate,
      migrations: sql,
      env: { URL: { from: url.url } },
    }
  - &seed {
      id: seed,
      adapter: command,
      op: run,
      run: ./seed,
      once: true,
      env: { URL: { from: url.url } },
      depends_on: [migrate],
    }
secrets: { PROXY: "postgres://app:canary-proxy@proxy.example/shop" }
steps:
  - relay: DIRECT
  - { open: feat, files: { sql/1_a.sql: a } }
  - { push: true, files: { sql/1_a.sql: edited }, expect: { lines: { migrate: blocked } } }
  - push: true
    plan: [{ <<: *db, reset_on: two }, *url, *migrate, *seed]
    expect: { lines: { migrate: applied, seed: applied }, warnings: [] }
  - relay: PROXY
  - { push: true, expect: { status: complete } }
  - push: true
    plan: [{ <<: *db, reset_on: three }, *url, *migrate, *seed]
    expect: { lines: { migrate: applied, seed: unchanged }, warnings: [MIGRATIONS_CHANGED, TOOL_WARNING] }
  - { push: true, expect: { warnings: [{ says: db was recreated or reset, hint: recreate seed }] } }
  - { comment: /lockkeeper recreate seed, expect: { lines: { seed: applied } } }
  - { push: true, expect: { warnings: [] } }
