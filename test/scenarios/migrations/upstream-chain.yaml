name: Each line gets the evidence of its own files, from the nearest environment that migrates them
policy:
  version: 1
  events: { pull_request: [], push: [dev, canary] }
  environments:
    dev: { commands: {} }
    canary: { commands: {}, after: { environment: dev } }
    production:
      commands: {}
      after: { environment: canary }
      approvers:
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
secrets: { dev/TOKEN: canary_column_7Hq2xV, production/TOKEN: canary-production-token }
plan:
  - &shop
    id: shop
    adapter: command
    op: run
    run: ./shop
    env: { TOKEN: { secret: "env://TOKEN" } }
    migrations: shop
    environments: [dev, production]
  - &logs {
      id: logs,
      adapter: command,
      op: run,
      run: ./logs,
      migrations: logs,
      environments: [dev, canary, production],
    }
steps:
  - migrates: [{ adds: [orders.id] }, { adds: [dev_events.id] }, { adds: [events.id] }]
  - {
      main: true,
      plan: [*shop, { <<: *logs, depends_on: ["shop?"] }],
      files: { shop/1_init.sql: a, logs/1_init.sql: a },
    }
  - command: apply --env production --branch main
    expect:
      lines:
        shop:
          {
            report:
              {
                forecast:
                  { evidence: [{ source: { environment: dev }, difference: { changes: [{ name: orders.id }] } }] },
              },
          }
        logs:
          {
            report:
              {
                forecast:
                  { evidence: [{ source: { environment: canary }, difference: { changes: [{ name: events.id }] } }] },
              },
          }
  - { command: approve $digest, as: alex, expect: { status: complete } }
  # Production commits one of two files, and its retry keeps the evidence of both. The line is renamed meanwhile.
  - migrates: [{ adds: [orders.a, orders.canary_column_7Hq2xV] }]
  - { main: true, files: { shop/2_a.sql: a, shop/3_b.sql: b } }
  - command: apply --env production --branch main --only shop
  - jobs: [{ recorded: [shop/2_a.sql], notRun: [shop/3_b.sql] }]
  - { command: approve $digest, as: alex, expect: { status: failed } }
  - { main: true, plan: [{ <<: *shop, id: orders }, *logs] }
  - command: apply --env production --branch main
    expect:
      lines:
        logs: { report: { forecast: null } }
        orders:
          {
            report:
              { forecast: { unrehearsed: null, evidence: [{ others: 1, migrations: { paths: [shop/3_b.sql] } }] } },
          }
  - { command: approve $digest, as: alex, expect: { status: complete } }
