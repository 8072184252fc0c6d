name: A production destroy command is shown, waits for approval and obeys the policy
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
  - main: true
  - command: approve $digest
    as: robin
  - main: true
    plan: [{ <<: *app, run: ./deploy --fast }]
    expect: { status: awaiting, drift: [] }
  - minutes: 1
  - command: destroy --env production
    expect: { status: awaiting, ran: [], says: ./remove }
  - command: approve $digest
    as: robin
    expect: { status: complete, kind: destroy, ran: ["~./remove APP=shop-main"] }
  - open: feat
  - policy:
      {
        version: 1,
        environments: { production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] } },
      }
  - close: true
    on: feat
    expect: { status: failed, ran: [], lines: { app: { says: environments.preview.commands } } }
  - command: forget app --pr 1
    expect: { status: complete, ran: [] }
