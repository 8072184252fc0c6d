name: Comments plan and apply a part of a preview, and leave its check and comment alone
rules: [I1, P6]
policy: { version: 1, environments: { preview: { stacks: {} } } }
secrets: { KEY: canary-in-an-address-4471 }
plan:
  - id: net
    adapter: terraform
    op: root
    path: infra/net
    variables: { a: "1", b: { secret: env://KEY } }
  - { id: broken, adapter: terraform, op: root, path: infra/broken, variables: { a: "1" }, outputs: [none] }
  - { id: uses, adapter: vercel, op: env, values: { A: { from: broken.none } } }
  - { id: live, adapter: vercel, op: env, values: { LIVE: "on" }, environments: [production] }
steps:
  - open: feat
    expect: { status: failed, check: failure }
  - stack: { live: { a: by hand } }
  - comment: /lockkeeper plan --only net
    as: kim
    expect: { kind: plan, runs: [complete], comment: ["Plan: 1 to update (partial release)", thing.a] }
  - comment: /lockkeeper apply --only=net --target thing.a
    as: kim
    twice: true
    expect:
      runs: [complete]
      comment: ["Applied: 1 updated (partial release)", "Targets: `thing.a`"]
      checks: { lockkeeper / preview: [failure] }
  - comment: /lockkeeper apply --only net --replace thing.a["a b"]
    as: kim
    expect: { runs: [failed], comment: [TARGET_NOT_FOUND, 'thing.a["a b"]'] }
  - comment: /lockkeeper retry
    as: kim
    expect: { runs: [failed], report: { selection: null } }
  - comment: /lockkeeper apply
    as: kim
    expect: { runs: [], comment: [It needs --only, /lockkeeper retry] }
  - comment: /lockkeeper apply --only net -destroy
    as: kim
    expect: { runs: [], comment: [was not accepted, not a flag with one value] }
  - comment: /lockkeeper apply --only nett
    as: kim
    expect: { runs: [], comment: [There is no line `nett`] }
  - comment: /lockkeeper plan --only live
    as: kim
    expect: { runs: [], comment: [Line live does not run in preview] }
  - comment: /lockkeeper apply --only net
    as: stranger
    expect: { runs: [] }
  - close: true
    unheard: true
  - comment: /lockkeeper apply --only net
    as: kim
    expect: { runs: [], comment: [This pull request is closed] }
