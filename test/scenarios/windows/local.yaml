# The clock starts on Monday at 08:00 UTC, and the window opens 4200 minutes later.
name: The local CLI obeys a window, warns in a plan, and takes a hotfix
rules: [P7]
host: machine
policy:
  version: 1
  environments:
    production:
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
      windows: [{ allow: "Thu 07:00-16:00", zone: Europe/Berlin }]
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - main: true
    unheard: true
  - command: plan --env production
    expect: { exit: 0, warnings: [{ code: FROZEN, says: "Thu 2026-02-05 07:00", hint: "waits for the window" }] }
  - command: apply --env production
  - command: approve $digest
    expect: { exit: 2, code: FROZEN, says: ["Once the window is open, the next apply", "!unfreeze"], writes: 0 }
  - command: hotfix $run --reason outage
    expect: { exit: 0, neon: [production], says: "Hotfix by kim (unverified)" }
