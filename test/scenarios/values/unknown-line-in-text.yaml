name: An unknown line in a string is refused with the closest match
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { A: b } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: "${lines.emv.preview_url}/callback" }
steps:
  - open: feat
    expect: { status: failed, problem: { code: REF_UNKNOWN, says: "did you mean `env`?" } }
