name: An unknown output in a string is refused with the valid names
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { A: b } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: "${lines.env.preview_ur}/callback" }
steps:
  - open: feat
    expect: { status: failed, problem: { code: REF_OUTPUT_UNKNOWN, says: "env.preview_url" } }
