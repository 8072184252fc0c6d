name: A plan, a merge preview and a scan run no command
rules: [I4]
policy:
  version: 1
  environments:
    preview: { commands: {} }
    production:
      {
        commands: {},
        plan_on_pull_request: true,
        approvers:
          [
            { github: robin, aws: "arn:aws:iam::111122223333:user/robin" },
            { github: kim, aws: "arn:aws:iam::111122223333:user/kim" },
          ],
      }
plan:
  - {
      id: token,
      adapter: command,
      op: run,
      run: ./token,
      when_changed: [],
      environments: [production],
      outputs: { key: { sensitive: true } },
    }
  - {
      id: smoke,
      adapter: command,
      op: run,
      run: ./smoke,
      environments: [production],
      env: { KEY: { from: token.key } },
    }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete, ran: [./token, ./smoke KEY=key-value-1] }
  - open: feat
    expect:
      { ran: [], environment: production, lines: { token: unchanged, smoke: { status: pending, waitingOn: token } } }
  - merge: true
    expect: { status: awaiting, ran: [], lines: { smoke: run } }
  - command: plan --env production
    on: main
    expect: { ran: [], lines: { token: unchanged, smoke: run } }
  - command: drift --env production
    on: main
    expect: { ran: [], kind: drift, says: '"records": []' }
