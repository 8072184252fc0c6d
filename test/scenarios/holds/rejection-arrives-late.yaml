name: A rejection holds although a newer commit has replaced its request before it is read
rules: [I7, P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      slack: { channel: C0RELEASES }
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin", slack: U0000ROBIN }]
plan:
  [&env { id: env, adapter: vercel, op: env, target: production, values: { MODE: one }, environments: [production] }]
steps:
  - main: true
  - { command: approve $digest, as: robin }
  - { open: bad, plan: [{ <<: *env, values: { MODE: bad } }] }
  - merge: squash
  - comment: /lockkeeper reject $digest wrong mode
    <<:
      &crash {
        as: robin,
        fault: { of: table.write, is: after },
        except: &open { replay: The rejection is still unread },
      }
  - { minutes: 1, except: *open }
  - { main: true, files: { NOTES.md: first }, except: *open, expect: { runs: [superseded, awaiting] } }
  - schedule: 20
  - command: status
    expect: { says: [robin rejected commit, wrong mode] }
  - { command: unhold production, as: robin }
  - { <<: *crash, press: reject }
  - { minutes: 1, except: *open }
  - { main: true, files: { NOTES.md: second }, except: *open, expect: { runs: [superseded, awaiting] } }
  - schedule: 20
  - command: status
    expect: { says: [robin rejected commit] }
  - { command: unhold production, as: robin }
  - { <<: *crash, click: Reject }
  - { minutes: 1, except: *open }
  - { main: true, files: { NOTES.md: third }, except: *open, expect: { runs: [superseded, awaiting] } }
  - schedule: 20
  - command: status
    expect: { says: [robin rejected commit] }
  - { command: unhold production, as: robin }
  - { <<: *crash, press: reject }
  - { minutes: 1, except: *open }
  - { command: cancel $run, as: robin, except: *open, expect: { runs: [cancelled] } }
  - schedule: 20
  - command: status
    expect: { says: [robin rejected commit] }
