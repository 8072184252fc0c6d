name: Disabling a flag's last active strategy warns that Unleash turns the flag off, and the revert that it stays off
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
    - &beta { <<: *staff, id: beta, title: beta }
steps:
  - open: feat
  - push: true
    plan: &partly { <<: *plan, changes: [*staff, &paused { <<: *beta, disabled: true }] }
    expect: { status: complete, warnings: [] }
  - push: true
    plan: { <<: *plan, changes: [{ <<: *staff, disabled: true }, *paused] }
    expect: { status: complete, warnings: [FIELD_NOT_KEPT] }
  - push: true
    plan: *partly
    expect: { status: complete, warnings: [RESOURCE_NOT_READY] }
