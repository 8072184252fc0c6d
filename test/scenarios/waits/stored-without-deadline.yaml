name: A wait that an earlier version stored without a deadline is polled after the next night
rules: [I11]
plan:
  - { id: env, adapter: vercel, op: env, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: { from: env.branch_url } }
steps:
  - open: feat
  - edit: [{ vercel.finish: { sha: $sha } }]
  - item: { of: run, sk: META, remove: [deployWaits, since] }
    except: { replay: a repeated message would start the deadline }
  - night: true
    expect: { status: partial, writes: 0 }
  - schedule: 15
    expect: { status: complete }
