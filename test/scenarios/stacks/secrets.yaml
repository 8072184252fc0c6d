name: A stack's secrets reach only its tool and are never stored in plaintext
rules: [I1]
policy:
  version: 1
  environments:
    preview:
      stacks:
        env: { TF_LOG: "off" }
        secrets: { STATE_PASSWORD: "env://STATE" }
        apply_role: "arn:aws:iam::111122223333:role/lockkeeper-stack-apply"
secrets: { STATE: canary-of-the-state-42, DB: canary-of-a-variable-43 }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: { secret: "env://DB" } }, outputs: [a] }
  - { id: next, adapter: terraform, op: root, path: infra/next, variables: { b: { from: net.a } } }
steps:
  - stack: { words: "it said canary-of-the-state-42 and canary-of-a-variable-43" }
  - open: feat
    expect: { status: complete, lines: { net: applied, next: applied } }
  - command: words $run net
    expect: { exit: 0, says: ["it said [REDACTED] and [REDACTED]"] }
  - command: words $run nothing
    expect: { exit: 2, code: NOT_FOUND }
