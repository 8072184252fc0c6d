name: A destroy command gets its line’s values, current secrets and outputs, and is retried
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
    expect: { lines: { app: { outputs: { id: id-value-1, key: null } } }, comment: "!key-value-1" }
  - jobs: [init-failed]
  - close: true
    except: { replay: the failed removal is tried again }
    expect: { status: failed }
  - reopen: true
    expect: { status: complete, ran: [] }
  - jobs: [apply-failed]
  - close: true
    except: { replay: the failed removal is tried again }
    expect: { status: failed, lines: { app: { status: destroy_failed, says: [run output, forget app] } } }
  - reopen: true
    expect: { status: complete, ran: ["~./deploy"] }
  - secrets: { DEPLOY_TOKEN: CANARY-third-token }
  - close: true
    expect:
      status: complete
      ran:
        [
          ./remove APP=shop-pr-1 LOCKKEEPER_OUTPUT_ID=id-value-4 LOCKKEEPER_OUTPUT_KEY=key-value-4 TOKEN=CANARY-third-token,
        ]
      ledger: {}
