name: A rejection on a pull request holds although a push has replaced its preview before it is read
rules: [I7, P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      approve_on_pull_request: true
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      read_credentials: { VERCEL_TOKEN: READ_KEY }
      rules: [{ name: texts, match: { line: banner, action: update }, then: allow }]
secrets: { READ_KEY: canary-read-only-key-0001 }
plan: [&banner { id: banner, adapter: vercel, op: env, target: production, values: { BANNER: one } }]
steps:
  - main: true
  - { command: approve $digest, as: robin }
  - { open: sale, plan: [{ <<: *banner, values: { BANNER: sale } }] }
  - comment: /lockkeeper reject $digest not before Friday
    as: robin
    fault: { of: table.write, is: after }
    except: &open { replay: The rejection is still unread }
  - { minutes: 1, except: *open }
  - { push: true, files: { NOTES.md: unrelated }, except: *open }
  - schedule: 20
  - merge: squash
    expect: { status: awaiting, writes: 0, check: { says: robin rejected pull request } }
