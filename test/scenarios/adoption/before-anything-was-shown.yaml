name: Without an earlier report, the adopt run adopts what it finds and lists it
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours, MORE: ours } }]
host: machine
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs } }]
  - command: adopt env --branch feat
    expect:
      {
        exit: 0,
        status: complete,
        lines: { env: { status: applied, notes: { adopted: "~MODE" } } },
        says: [adopt Vercel variable MODE],
        vercel: { MODE@preview/feat: ours, MORE@preview/feat: ours },
      }
  - command: adopt env --branch feat
    expect: { exit: 1, code: NOTHING_TO_ADOPT, writes: 0 }
