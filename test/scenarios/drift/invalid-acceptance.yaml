name: Accept is refused for an unknown line, a past date or an unmapped caller
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: preview } }]
steps:
  - open: feat
  - command: accept nothing --until 3d --reason x
    expect: { exit: 2, code: USAGE, says: ["`env`"] }
  - command: accept env --until 2020-01-01 --reason x
    expect: { exit: 2, code: USAGE, says: [is in the past] }
  - command: accept env --until 91d --reason x
    expect: { exit: 2, code: USAGE, says: [90 days] }
  - command: accept env --until 3d
    expect: { exit: 2, code: USAGE, says: [--reason] }
  - command: adopt env
    as: nobody
    expect: { exit: 2, code: APPROVER_NOT_A_PERSON }
