name: A checkbox approves what a rule on losses matches only after its row has shown it
policy: &policy
  version: 1
  dashboard: { enabled: true }
  environments:
    production: &production
      commands: {}
      required: 2
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan:
  - { id: migrate, adapter: command, op: run, run: ./migrate, migrations: sql }
steps:
  - { main: true, files: { sql/1_a.sql: a }, expect: { status: awaiting, dashboard: "!was not rehearsed" } }
  - { checkbox: apply, as: robin }
  - policy: &ruled
      <<: *policy
      environments:
        { production: { <<: *production, rules: [{ name: losses, match: { schema: loss }, then: review }] } }
    unheard: true
  - { command: approve $digest, as: alex, expect: { ran: [], runLog: without seeing what the new rule } }
  - policy:
      <<: *policy
      environments:
        production: { <<: *production, required: 1, rules: [{ name: losses, match: { schema: loss }, then: review }] }
    unheard: true
  - { main: true, expect: { status: awaiting, dashboard: was not rehearsed } }
  - { checkbox: apply, as: robin, expect: { status: complete, ran: [./migrate] } }
  - { main: true, unheard: true, files: { sql/2_b.sql: b } }
  - { checkbox: rescan, as: robin, expect: { rows: { production: pending }, dashboard: "!was not rehearsed" } }
  - { checkbox: apply, as: robin, expect: { ran: [], dashboard: was not rehearsed, dashboardReplies: did not show } }
  - { checkbox: apply, as: robin, expect: { status: complete, ran: [./migrate] } }
