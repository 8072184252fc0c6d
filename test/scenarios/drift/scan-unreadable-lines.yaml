name: A scan never reports manual steps or one-time requests as in sync
secrets: { CDN_TOKEN: cdn-token-of-the-house }
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { http_hosts: [api.cdn.example], drift: { enabled: true, schedule: 1h } } }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - { id: purge, adapter: http, op: action, api: cdn, path: /purges, body: { prefix: /one } }
    - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press invite. }
steps:
  - main: true
    expect: { status: partial }
  - schedule: 15
    expect:
      kind: drift
      findings:
        purge: { looked: cannot, drifted: {}, deeds: 0 }
        invite: { looked: cannot, deeds: 1 }
        apply: [invite]
        repair: null
      found: {}
      writes: 0
