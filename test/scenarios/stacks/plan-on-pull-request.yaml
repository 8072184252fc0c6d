name: A production preview runs tools only if the policy allows it, with the plan role and no secrets
rules: [I1, I4]
policy:
  version: 1
  events: { pull_request: [] }
  environments: { production: { stacks: { secrets: { STATE_PASSWORD: "env://STATE" } } } }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
steps:
  - open: feat
    expect: { runs: [], check: { conclusion: neutral, says: ["planning it would run code from the pull request"] } }
  - policy:
      version: 1
      events: { pull_request: [] }
      environments:
        production:
          plan_on_pull_request: true
          stacks: { secrets: { STATE_PASSWORD: "env://STATE" }, apply_role: "arn:aws:iam::111122223333:role/nobody" }
  - push: true
    on: feat
    expect:
      runs: [complete]
      kind: plan
      lines: { net: create }
      check: { conclusion: success, title: "Plan: 1 to create" }
