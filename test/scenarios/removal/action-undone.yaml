name: A production action's undo request is sent after approval
rules: [I7]
policy:
  version: 1
  environments:
    production:
      http_hosts: [api.cdn.example]
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
secrets: { CDN_TOKEN: cdn-token-of-the-house }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - id: purge
      adapter: http
      op: action
      api: cdn
      path: /purges
      body: { all: true }
      vars: { zone: eu }
      undo: { path: "/zones/{zone}/restores", body: { reason: closed } }
steps:
  - main: true
    as: alex
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: destroy --env production --branch main
    expect: { exit: 2, status: awaiting, lines: { purge: run }, writes: 0 }
  - command: approve $digest
    as: robin
    expect:
      exit: 0
      status: complete
      lines: { purge: destroyed }
      writes: [POST /api.cdn.example/v1/zones/eu/restores]
      managed: 0
