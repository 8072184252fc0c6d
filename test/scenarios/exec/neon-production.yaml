name: exec refuses the credentials of a Neon branch that is or becomes production's
plan:
  - { id: live, adapter: neon, op: branch, name: main }
  - { id: copy, adapter: neon, op: branch, name: by-hand }
  - { id: db, adapter: neon, op: branch, name: feat }
world: [{ neon.create: { name: by-hand } }]
steps:
  - open: feat
  - command: exec --with A=db.connection_string --with B=live.direct_connection_string -- psql
    expect:
      exit: 2
      problem: { code: PRODUCTION_OUTPUT, says: [live.direct_connection_string, root branch], hint: "parent: main" }
      says: "!psql got"
  - command: exec --with HOST=live.host -- ping
    expect: { exit: 0 }
  - command: exec --with URL=copy.connection_string -- psql
    expect: { problem: { code: PRODUCTION_OUTPUT, says: may still have the password } }
  - edit: [{ neon.rotate: { branch: by-hand } }]
  - command: exec --with A=copy.connection_string --with B=db.connection_string -- psql
    expect: { exit: 0 }
  - edit: [{ neon.protect: { branch: feat } }]
  - command: exec --with URL=db.connection_string -- psql
    expect: { problem: { code: PRODUCTION_OUTPUT, says: feat is protected } }
