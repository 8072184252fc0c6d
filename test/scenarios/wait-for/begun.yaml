name: A release that has begun to write finishes although its check fails afterwards
rules: [P18]
policy:
  version: 1
  environments:
    preview:
      wait_for: [test]
plan:
  - { id: env, adapter: vercel, op: env, target: preview, values: { MODE: one } }
  - { id: url, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
steps:
  - open: feat
  - ciCheck: { name: test }
    expect: { status: partial }
  - ciCheck: { name: test, state: failure }
  - deployment: READY
    expect: { status: complete }
    except: { again: a new run is refused while the check fails }
