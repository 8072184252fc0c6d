name: A person can run an interrupted command again, and a repeatable one needs no person
policy:
  version: 1
  environments:
    preview: { commands: {} }
    production:
      {
        commands: {},
        approvers:
          [
            { github: robin, aws: "arn:aws:iam::111122223333:user/robin" },
            { github: kim, aws: "arn:aws:iam::111122223333:user/kim" },
          ],
      }
plan:
  - &token { id: token, adapter: command, op: run, run: ./token, when_changed: [], outputs: [id] }
  - &env { id: env, adapter: vercel, op: env, values: { ID: { from: token.id } } }
steps:
  - jobs: [dies, dies]
  - open: feat
    expect: { status: partial, ran: [./token] }
  - comment: /lockkeeper recreate token
    expect: { status: partial, ran: [./token], comment: ["has to run again", "!If it finished"] }
  - comment: /lockkeeper confirm token
    expect: { status: complete, vercel: { ID@preview/feat: id-value-3 } }
  - jobs: [dies]
  - open: other
    plan: [{ <<: *token, repeatable: true }, *env]
    expect: { status: complete, ran: [./token, ./token] }
  - jobs: [dies, dies, dies]
  - comment: /lockkeeper recreate token
    expect: { status: failed, lines: { token: { code: COMMAND_FAILED } }, ran: [./token, ./token, ./token] }
  - comment: /lockkeeper retry
    expect: { status: complete, ran: [./token] }
