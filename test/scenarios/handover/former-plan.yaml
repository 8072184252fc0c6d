name: A plan that left the policy is selected by its name or last path, and is cleaned up with its pull request
rules: [P6]
policy:
  version: 1
  plans: [{ name: main, path: release.plan.yaml }, { name: data, path: data.plan.yaml }]
  environments: &people { production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] } }
steps:
  - open: feat
    files:
      data.plan.yaml: |
        version: 1
        changes:
          - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
          - { id: two, adapter: clerk, op: redirect_allow, url: https://two.acme.example/ }
          - { id: three, adapter: clerk, op: redirect_allow, url: https://three.acme.example/ }
  - policy: { version: 1, environments: *people }
  - command: show --plan data --pr 1
    on: feat
    expect: { says: 3 resources }
  - command: destroy --plan date
    expect: { code: PLAN_MISSING }
  - command: forget one --plan data.plan.yaml
    expect: { exit: 0, writes: 0, managed: 2, report: { plan: { name: data, path: data.plan.yaml } } }
  - command: move two --plan data --to main
    expect: { exit: 0, writes: 0, managed: 1, says: 1 line moved to plan main }
  - close: true
    expect:
      runs: [complete, complete]
      report: { plan: { name: data, path: data.plan.yaml } }
      clerk: [https://one.acme.example/]
