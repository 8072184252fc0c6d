name: A crash while a later address is added does not lose it
plan: [{ id: env, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - open: feat
  - edit: [{ vercel.finish: { sha: $sha } }]
  - schedule: 15
    fault: { of: table.write, after: 1, is: after }
  - schedule: 15
    twice: true
    expect: { comment: ["**Preview:** <https://"], writes: 0 }
