name: A plan shows a manual step as `todo` and writes nothing
rules: [I4]
host: machine
plan:
  - id: invite
    adapter: manual
    op: step
    title: "Invite {who}"
    instructions: "Invite {who} as a guest."
    vars: { who: the bot }
  - { id: db, adapter: neon, op: branch, name: feat, depends_on: [invite] }
steps:
  - command: plan
    expect:
      exit: 0
      says: ["Manual step for line invite: Invite the bot", "Invite the bot as a guest."]
      lines: { invite: todo, db: create }
      writes: 0
