name: A branch's drift acceptance moves to its pull request
rules: [P4]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: preview } }]
steps:
  - open: feat
    unheard: true
  - command: apply --branch feat
    expect: { exit: 0, status: complete, scope: branch-feat }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - command: accept env --until 2h --reason "measured until tonight" --branch feat
    expect: { exit: 0, status: complete, scope: branch-feat, writes: 0 }
  - push: true
    expect:
      status: complete
      scope: pr-1
      lines: { env: { status: unchanged, notes: { accepted: "~measured until tonight" } } }
      vercel: { MODE@preview/feat: by-hand }
      writes: 0
  - minutes: 125
  - push: true
    expect:
      status: failed
      lines: { env: { status: blocked, code: DRIFT_CHANGED } }
      vercel: { MODE@preview/feat: by-hand }
      writes: 0
