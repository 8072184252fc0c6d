name: An undo lists the action, manual step and stack update that it leaves
rules: [I2]
policy:
  version: 1
  environments:
    preview: { stacks: {}, http_hosts: [api.cdn.example] }
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
secrets: { CDN_TOKEN: cdn-token-of-the-house }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
steps:
  - open: feat
    expect: { status: complete }
  - push: true
    plan:
      version: 1
      providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
      changes:
        - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "2" } }
        - { id: purge, adapter: http, op: action, api: cdn, path: /purges, undo: { path: /restores } }
        - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
  - comment: /lockkeeper confirm invite
    expect: { status: complete }
  - command: undo $run
    as: kim
    expect:
      exit: 0
      status: complete
      writes: 0
      says: [3 updates not undone, it was updated, it was done by hand, it was sent, lockkeeper resource prune purge]
