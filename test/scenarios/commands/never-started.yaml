name: A command whose setup failed has nothing to destroy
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
  - jobs: [init-failed]
  - open: feat
    expect: { status: failed, notUndone: [] }
  - close: true
    expect: { status: complete, ran: [] }
