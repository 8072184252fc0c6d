name: With on_failure continue, a failed line is not tried again in a later approval round
rules: [I12, P7]
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  version: 1
  on_failure: continue
  changes:
    - { id: callback, adapter: clerk, op: redirect_allow, url: https://acme.example/cb }
    - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
    - { id: app, adapter: terraform, op: root, path: infra/app, variables: { b: "1" }, depends_on: [net] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    chaos: [{ provider: clerk, on: POST /redirect_urls, fail: { status: 422, message: no } }]
    expect:
      status: awaiting
      questions: 2
      lines: { callback: { status: failed, code: PROVIDER_INVALID }, net: unchanged, app: create }
      says: "Failed: callback (PROVIDER_INVALID)"
  - command: approve $digest
    as: robin
    expect:
      exit: 1
      code: PROVIDER_INVALID
      status: failed
      writes: 0
      lines: { callback: failed, app: applied }
      check: { conclusion: failure, title: 2 lines applied }
