name: An approver is told of a deny rule that matches nothing, and of a window that passes midnight by mistake
rules: [I7]
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin", slack: U024BE7LH }]
      slack: { channel: C0RELEASES }
      windows: [{ allow: "Mon-Fri 9:00-5:00", zone: UTC }]
      rules:
        - { name: no settings, match: { line: "env, flags" }, then: deny }
        - { name: no debugging, match: { line: debug }, then: deny }
plan: [{ id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }]
steps:
  - main: true
    expect:
      status: awaiting
      warnings: [POLICY_DOUBTFUL, POLICY_DOUBTFUL, GATE_BYPASSED]
      check: { says: [no settings, matches nothing, passes midnight] }
      card: [no settings, passes midnight]
