name: An approved run that resumes neither reapplies its saved plan nor requests approval again
rules: [I12, P2, P7]
policy:
  version: 1
  environments:
    production:
      { stacks: {}, allow_self: true, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" }, outputs: [a] }
  - { id: alone, adapter: terraform, op: root, path: infra/alone, variables: { b: "2" } }
  - { id: dns, adapter: manual, op: step, title: Move the name, instructions: By hand. }
  - { id: env, adapter: vercel, op: env, target: production, values: { A: { from: net.a } }, depends_on: [dns] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: partial, lines: { net: applied, alone: applied, dns: waiting } }
  - command: confirm dns --env production
    as: robin
    expect: { status: complete, questions: 1, vercel: { "A@production": "1" } }
