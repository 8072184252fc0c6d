name: Adopting a flag's last strategy as disabled warns beforehand, and its removal says that the flag is off
policy: { version: 1, environments: { preview: { http_hosts: [flags.example.com] } } }
secrets: { UNLEASH_AUTH_TOKEN: canary-unleash-5d1e90b7 }
plan: &plan
  version: 1
  providers: { http: { unleash: { base_url: https://flags.example.com } } }
  changes:
    - &staff {
        id: staff,
        recipe: unleash.flag_strategy,
        feature: cart,
        environment: dev,
        title: staff,
        context_name: appName,
        values: [a],
      }
steps:
  - open: feat
  - comment: /lockkeeper forget staff
  - push: true
    plan: { <<: *plan, changes: [{ <<: *staff, disabled: true }] }
    expect: { lines: { staff: { code: ADOPT_REQUIRED } }, warnings: [FIELD_NOT_KEPT], writes: 0 }
  - comment: /lockkeeper adopt staff
    expect: { status: complete }
  - close: true
    expect: { status: complete, kept: [~but flag cart is off in dev] }
