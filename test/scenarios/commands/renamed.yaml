name: Renaming or editing a command leaves no orphan that could destroy what it made
secrets: { DEPLOY_TOKEN: CANARY-first-token }
policy:
  version: 1
  environments:
    preview: { commands: {} }
    production:
      {
        commands: {},
        approvers:
          [
            { github: robin, aws: "arn:aws:iam::111122223333:user/robin" },
            { github: kim, aws: "arn:aws:iam::111122223333:user/kim" },
          ],
      }
plan:
  - &app
    id: app
    adapter: command
    op: run
    run: ./deploy
    destroy: ./remove
    env: { APP: "shop-${ctx.slug}", TOKEN: { secret: env://DEPLOY_TOKEN } }
    outputs: { id: {}, key: { sensitive: true } }
    when_changed: []
steps:
  - open: feat
  - push: true
    plan: [{ <<: *app, id: web }]
    expect: { status: complete, ran: [], drift: [], lines: { web: { outputs: { id: id-value-1 } } } }
  - push: true
    plan: [{ <<: *app, id: web, run: ./deploy --fast }]
    expect: { ran: ["~./deploy --fast"], drift: [] }
  - push: true
    plan: [{ <<: *app, id: site, run: ./deploy --slow }]
    expect: { ran: ["~./deploy --slow"], drift: [] }
  - push: true
    plan: []
    expect: { ran: [], drift: [{ kind: orphan, line: site }] }
  - push: true
    plan: [{ <<: *app, id: site, run: ./deploy --slow }]
    expect: { ran: [], drift: [] }
  - push: true
    plan: []
  - comment: /lockkeeper prune site
    expect: { status: complete, ran: ["~./remove"] }
