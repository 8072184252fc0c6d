name: exec gives a preview's outputs to a program, and logs who received them
rules: [I1, I4]
plan:
  - { id: db, adapter: neon, op: branch }
  - { id: env, adapter: vercel, op: env, values: { DATABASE_URL: { from: db.connection_string } } }
steps:
  - command: exec --log
    expect: { exit: 0, says: No outputs }
  - open: feat
  - command: exec --with URL=db.connection_string --with HOST=db.host -- /usr/bin/psql --json an-argument
    as: robin
    twice: true
    expect:
      exit: 0
      says: ["psql got URL: a URL with a password", "psql got HOST:"]
      report: { lines: [{ id: db }] }
      writes: 0
      log: outputs released for exec
  - command: exec --log
    expect: { says: ["robin  preview/pr-1  main  psql  URL=db.connection_string HOST=db.host", "!an-argument"] }
  - command: runs
    expect: { says: exec }
  - command: retry $run
    expect: { exit: 2, code: USAGE, says: cannot be retried }
  - command: exec --with URL=bd.connection_string -- psql
    expect: { exit: 2, code: REF_UNKNOWN, says: "!psql got" }
  - command: exec --with URL=db.conection_string -- psql
    expect: { exit: 2, code: REF_OUTPUT_UNKNOWN }
  - command: exec --with URL=db.connection_string --env production -- psql
    expect: { exit: 2, code: POLICY_DENIED, requests: 0 }
  - edit: [{ neon.delete: { branch: lockkeeper/preview/pr-1 } }]
  - command: exec --with URL=db.connection_string -- psql
    expect: { exit: 1, code: OUTPUT_UNAVAILABLE, writes: 0 }
  - close: true
  - command: exec --with URL=db.connection_string --pr 1 -- psql
    expect: { exit: 2, code: NOT_FOUND, requests: 0 }
